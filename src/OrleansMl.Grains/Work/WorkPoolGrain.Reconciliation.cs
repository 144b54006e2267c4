using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Grains.Work;

// Reconciliation: recovers tasks that the catalog lists as active but that the pool has lost track of.
internal sealed partial class WorkPoolGrain
{
    // A cancelled attempt has no lease while it saves its last checkpoint. Until the time noted here, it does not count as lost.
    private readonly Dictionary<WorkKey, DateTimeOffset> _stoppingUntil = [];
    private bool _reconciling;
    private DateTimeOffset _reconcileAt;

    /// <summary>Finds active tasks unknown to the pool, left by a silo that failed between the task's write and the pool's.</summary>
    private async Task ReconcileAsync()
    {
        _reconciling = true;
        foreach (var (work, _) in _stoppingUntil.Where(w => w.Value <= time.GetUtcNow()).ToList())
            _stoppingUntil.Remove(work);

        try
        {
            foreach (var (type, kind) in ActiveTasks.Kinds)
            {
                var rows = await ActiveTasks.ListAsync(catalog, kind, _stopped);
                // The catalog lists newest first; reverse it to preserve submission order.
                foreach (var row in Enumerable.Reverse(rows))
                    await RepairAsync(new WorkKey(type, row.Key), row.Status);
            }
        }
        catch (Exception error) when (!_stopped.IsCancellationRequested)
        {
            LogReconcileFailed(error);
        }
        finally
        {
            _reconciling = false;
            _reconcileAt = time.GetUtcNow() + _options.ReconcilePeriod;
        }
    }

    private async Task RepairAsync(WorkKey work, string status)
    {
        if (ActiveTasks.MatchesPool(_leasing, work, status))
            return;

        try
        {
            var current = await calls.RepairAsync(work, _stopped);
            if (current is null || _leasing.FindLease(work) is not null)
                return;

            if (current.Phase is WorkPhase.Queued && !_leasing.Knows(work))
            {
                LogRepaired(work, current.Phase);
                _leasing.Enqueue(current.Work, int.MaxValue);
                await SaveAsync();
                RequestDispatch();
            }
            else if (current.Phase is WorkPhase.Running && !_stoppingUntil.ContainsKey(work))
            {
                LogRepaired(work, current.Phase);
                // Fenced by the attempt number: has no effect if the task has received a new lease in the meantime.
                await EndAttemptAsLostAsync(
                    work,
                    current.Attempt,
                    "the scheduler has no compute slot reserved for this attempt"
                );
            }
        }
        catch (Exception error) when (!_stopped.IsCancellationRequested)
        {
            LogRepairFailed(error, work);
        }
    }
}
