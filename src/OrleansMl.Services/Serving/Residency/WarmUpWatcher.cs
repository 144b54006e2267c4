using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Serving.Residency;

/// <summary>Polls each silo that joins until it has warmed up, and records that in <see cref="WarmSilos"/>. A stable cluster causes no calls.</summary>
internal sealed class WarmUpWatcher(
    IClusterMembershipService membership,
    PeerReports peers,
    WarmSilos warm,
    [FromKeyedServices(TimeProviderNames.Membership)] TimeProvider time
) : BackgroundService
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        Dictionary<SiloAddress, Task> watched = [];
        await foreach (var _ in membership.MembershipUpdates.WithCancellation(stoppingToken))
        {
            var active = peers.Peers.ToHashSet();
            foreach (var left in watched.Keys.Except(active).ToList())
            {
                watched.Remove(left);
                warm.Remove(left);
            }
            foreach (var joined in active.Except(watched.Keys).ToList())
                watched[joined] = WatchAsync(joined, stoppingToken);
        }
    }

    private async Task WatchAsync(SiloAddress silo, CancellationToken cancellationToken)
    {
        while (peers.Peers.Contains(silo))
        {
            if (await peers.ReportAsync(silo, cancellationToken) is { IsWarmingUp: false })
            {
                warm.Add(silo);
                return;
            }
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }
}
