using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;
using OrleansMl.Grains.Work;
using OrleansMl.Hosting.Training;

namespace OrleansMl.Silo.Tests.Training;

public sealed class LeaseWatchdogTests
{
    [Fact]
    public async Task A_worker_outlasts_a_shared_outage_and_is_killed_once_its_lease_may_have_moved()
    {
        using var fixture = new SupervisorFixture(options =>
            options.HeartbeatTimeoutSeconds = 3_600
        );
        var links = new ClusterLinks();
        var stops = 0;
        var watchdog = new LeaseWatchdog(
            links,
            () =>
            {
                Interlocked.Increment(ref stops);
                fixture.Supervisor.AbandonAll();
            },
            Options.Create(new TrainingPoolOptions()),
            NullLogger<LeaseWatchdog>.Instance
        );
        await watchdog.StartAsync(TestContext.Current.CancellationToken);
        fixture.StartAttempt("step\nfreeze");
        await fixture.Run.NextAsync<AttemptReport>();

        links.Update(new LinkStatus { LacksDatabase = true });
        links.Update(
            new LinkStatus { LacksDatabase = true, Unconfirmed = TimeSpan.FromSeconds(9) }
        );
        Assert.Equal(0, stops);

        links.Update(
            new LinkStatus { LacksDatabase = true, Unconfirmed = TimeSpan.FromSeconds(10) }
        );
        await fixture.IdleAsync();
        Assert.False(SupervisorFixture.IsAlive(fixture.ProcessIds[0]));
    }
}
