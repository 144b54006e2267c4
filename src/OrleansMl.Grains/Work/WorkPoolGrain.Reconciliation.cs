using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Work;

// What the pool finds out by itself.
internal sealed partial class WorkPoolGrain
{
    private const int ReconcilePage = 1_000;

    // Types of grains that have work, and where the catalogue lists them.
    private static readonly (string Type, string Kind)[] Kinds =
    [
        (WorkKey.RunType, CatalogKinds.TrainingRun),
        ("inference-job", CatalogKinds.InferenceJob),
        ("work", CatalogKinds.Work),
    ];
    private static readonly string[] Active =
    [
        nameof(WorkPhase.Queued),
        nameof(WorkPhase.Running),
        nameof(WorkPhase.Registering),
    ];
    private bool _reconciling;
    private DateTimeOffset _reconcileAt;

    /// <summary>Finds work that is to be done but that the pool does not know: what a silo left that died between the work's write and the pool's.</summary>
    private async Task ReconcileAsync()
    {
        _reconciling = true;
        try
        {
            foreach (var (type, kind) in Kinds)
            {
                // The catalogue has the newest first; what came first is to be first again.
                foreach (var row in Enumerable.Reverse(await ListAsync(kind)))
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

    private async Task<List<CatalogEntry>> ListAsync(string kind)
    {
        List<CatalogEntry> rows = [];
        while (true)
        {
            var page = await catalog.ListAsync(
                new CatalogQuery(kind, Active, Offset: rows.Count, Limit: ReconcilePage),
                _stopped
            );
            rows.AddRange(page);
            if (page.Count < ReconcilePage)
                return rows;
        }
    }

    private async Task RepairAsync(WorkKey work, string status)
    {
        if (IsInOrder(work, status))
            return;
        try
        {
            var standing = work.IsRun
                ? (await Repair(work).RepairAsync(_stopped))?.For(work)
                : await Item(work).RepairAsync(_stopped);
            if (standing is null || _leasing.FindLease(work) is not null)
                return;
            if (standing.Phase is WorkPhase.Queued && !_leasing.Knows(work))
            {
                LogRepaired(work, standing.Phase);
                _leasing.Enqueue(standing.Work, int.MaxValue);
                await SaveAsync();
                Kick();
            }
            else if (standing.Phase is WorkPhase.Running)
            {
                LogRepaired(work, standing.Phase);
                // Fenced by the attempt's number: should the work have got a new lease meanwhile, this does nothing.
                await LoseAsync(work, standing.Attempt, "the pool has no lease for this attempt");
            }
        }
        catch (Exception error) when (!_stopped.IsCancellationRequested)
        {
            LogRepairFailed(error, work);
        }
    }

    private bool IsInOrder(WorkKey work, string status) =>
        _leasing.FindLease(work) is not null
            ? status != nameof(WorkPhase.Registering)
            : _leasing.Knows(work) && status == nameof(WorkPhase.Queued);
}
