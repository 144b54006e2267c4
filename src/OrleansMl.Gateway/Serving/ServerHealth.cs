using System.Runtime.CompilerServices;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Services.Operations;

namespace OrleansMl.Gateway.Serving;

/// <summary>Reports whether this silo is an active cluster member that has warmed up.</summary>
internal sealed class ServerHealth(
    IClusterMembershipService membership,
    ILocalSiloDetails silo,
    WarmSilos? warm = null
)
{
    /// <summary>This silo's membership status. A silo that is warming up counts as joining.</summary>
    public SiloStatus Status =>
        warm is { LocalWarmUp.IsCompleted: false }
            ? SiloStatus.Joining
            : membership.CurrentSnapshot.GetSiloStatus(silo.SiloAddress);

    /// <summary>Throws unless the silo is active.</summary>
    /// <exception cref="UnavailableException">The silo is not active.</exception>
    public void RequireReady()
    {
        if (Status is not SiloStatus.Active and var status)
            throw new UnavailableException(
                $"This silo is not ready: its status is {status}, not Active."
            );
    }

    /// <summary>Streams the current status, then the status after each membership change.</summary>
    public async IAsyncEnumerable<SiloStatus> WatchAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        if (warm is { LocalWarmUp.IsCompleted: false })
        {
            yield return SiloStatus.Joining;
            await warm.LocalWarmUp.WaitAsync(cancellationToken);
        }

        await foreach (
            var snapshot in membership.MembershipUpdates.WithCancellation(cancellationToken)
        )
            yield return snapshot.GetSiloStatus(silo.SiloAddress);
    }
}
