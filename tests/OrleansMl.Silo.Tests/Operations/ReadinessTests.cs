using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Hosting.Security;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Operations;

public sealed class ReadinessTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_silo_is_ready_only_with_current_keys_unless_the_database_is_down()
    {
        var (time, links) = (new FakeTimeProvider(), new ClusterLinks());
        var keys = new KeyRing(time, Options.Create(new KeyRingOptions()));
        Assert.Equal(HealthStatus.Unhealthy, await CheckAsync());

        keys.Apply(new ApiKeyRing { Revision = 0, Keys = [] }, time.GetTimestamp());
        Assert.Equal(HealthStatus.Healthy, await CheckAsync());

        time.Advance(TimeSpan.FromSeconds(61));
        Assert.Equal(HealthStatus.Unhealthy, await CheckAsync());

        links.Update(new LinkStatus { LacksDatabase = true });
        Assert.Equal(HealthStatus.Healthy, await CheckAsync());

        async Task<HealthStatus> CheckAsync() =>
            (await new KeyRingHealth(keys, links).CheckHealthAsync(new(), Token)).Status;
    }

    [Fact]
    public async Task A_silo_that_is_cut_off_is_not_ready_and_says_why()
    {
        await using var silo = await InProcessSilo.StartAsync([], Token, []);
        using var http = new HttpClient { BaseAddress = silo.Http };
        await http.GetStringAsync("/health/ready", Token);

        silo.Services.GetRequiredService<ClusterLinks>()
            .Update(new LinkStatus { CutOff = "Silo a cannot reach the database." });

        using var ready = await http.GetAsync("/health/ready", Token);
        Assert.Equal(503, (int)ready.StatusCode);
        Assert.Equal("Healthy", await http.GetStringAsync("/health/live", Token));
        using var models = await http.GetAsync("/api/v1/models", Token);
        Assert.NotNull(models.Headers.RetryAfter);
        Assert.Contains("cannot reach the database", await models.Content.ReadAsStringAsync(Token));
    }
}
