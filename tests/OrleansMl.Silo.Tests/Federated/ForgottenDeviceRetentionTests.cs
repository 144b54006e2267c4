using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Devices;
using OrleansMl.Federated.Tests.Stores;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Silo.Tests.Federated;

public sealed class ForgottenDeviceRetentionTests
{
    [Theory]
    [InlineData(400, "Succeeded", true)]
    [InlineData(401, "Paused", true)]
    [InlineData(401, "Succeeded", false)]
    public async Task A_hash_expires_only_after_its_days_and_the_jobs_of_its_time(
        int days,
        string phase,
        bool isKept
    )
    {
        var token = TestContext.Current.CancellationToken;
        var time = new FakeTimeProvider();
        var devices = new MemoryDeviceRegistry(new(), time);
        var catalog = new MemoryCatalog(new());
        using var retention = new ForgottenDeviceRetention(
            devices,
            catalog,
            time,
            Options.Create(new DeviceOptions()),
            NullLogger<ForgottenDeviceRetention>.Instance
        );
        await catalog.UpsertAsync(
            new(CatalogKinds.FederatedJob, "job", phase, time.GetUtcNow(), "{}"),
            token
        );
        await devices.RegisterAsync(new byte[16], new Dictionary<string, string>(), token);
        await devices.ForgetAsync(1, token);

        time.Advance(TimeSpan.FromDays(days));
        await retention.ExpireAsync(token);

        Assert.Equal(isKept, await devices.FindAsync(new byte[16], token) is not null);
    }
}
