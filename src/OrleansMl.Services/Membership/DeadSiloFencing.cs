using Microsoft.Extensions.Logging;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Membership;

/// <summary>Fences each silo that has left this silo's view of the cluster. Thread-safe.</summary>
internal sealed partial class DeadSiloFencing(
    IClusterMembershipService membership,
    ILocalSiloDetails here,
    ISiloFence fence,
    ILogger<DeadSiloFencing> logger
) : IDatabaseCache
{
    private readonly Lock _lock = new();
    private readonly HashSet<SiloAddress> _liveSilos = [];
    private readonly HashSet<SiloAddress> _unfenced = [];
    private HashSet<SiloAddress> _dead = [];
    private volatile Pass? _pass;

    /// <summary>Returns once every silo that is known to be dead can no longer write.</summary>
    public Task EnsureAsync()
    {
        var snapshot = membership.CurrentSnapshot;
        if (_pass is { Task.IsFaulted: false } current && current.Version >= snapshot.Version)
            return current.Task;

        lock (_lock)
        {
            if (_pass is { Task.IsFaulted: false } pass && pass.Version >= snapshot.Version)
                return pass.Task;

            RecordDeadSilos(snapshot);
            SiloAddress[] silos = [.. _unfenced];
            _pass = new Pass(
                snapshot.Version,
                silos.Length == 0 ? Task.CompletedTask : Start(silos)
            );
            return _pass.Task;
        }
    }

    /// <summary>Fences silos as they die, so that their locks are released even if no grain is called. Runs until canceled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        await foreach (var _ in membership.MembershipUpdates.WithCancellation(stop))
            EnsureAsync().Ignore();
    }

    /// <inheritdoc/>
    public void DropCached()
    {
        // The database may have lost fences.
        lock (_lock)
        {
            _unfenced.UnionWith(_dead);
            _pass = null;
        }
    }

    private void RecordDeadSilos(ClusterMembershipSnapshot snapshot)
    {
        // Some clustering providers delete a dead silo's entry at once.
        HashSet<SiloAddress> dead =
        [
            .. _liveSilos.Where(silo => !snapshot.Members.ContainsKey(silo)),
        ];
        _liveSilos.Clear();
        foreach (var (silo, member) in snapshot.Members)
        {
            if (!silo.Equals(here.SiloAddress))
                (member.Status == SiloStatus.Dead ? dead : _liveSilos).Add(silo);
        }

        _unfenced.UnionWith(dead.Except(_dead));
        _dead = dead;
    }

    // All callers share the pass, so it must not run on the first caller's scheduler or under its deadline.
    private Task Start(SiloAddress[] silos)
    {
        using (ExecutionContext.SuppressFlow())
            return Task.Run(() => FenceAsync(silos));
    }

    private async Task FenceAsync(SiloAddress[] silos)
    {
        try
        {
            await fence.FenceAsync(
                [.. silos.Select(silo => silo.ToParsableString())],
                CancellationToken.None
            );
        }
        catch (Exception error)
        {
            LogFailed(error.Message);
            throw;
        }

        lock (_lock)
            _unfenced.ExceptWith(silos);
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Dead silos could not be fenced; the next call retries: {Error}"
    )]
    private partial void LogFailed(string error);

    private sealed record Pass(MembershipVersion Version, Task Task);
}
