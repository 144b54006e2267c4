using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;

namespace OrleansMl.Grains.Work;

// Adapts the released interfaces, which know only training runs, to the pool's tasks.
internal sealed partial class WorkPoolGrain
{
    public Task EnqueueAsync(
        TrainingRunId run,
        string accelerator,
        IReadOnlyDictionary<string, string> requiredLabels,
        CancellationToken cancellationToken
    ) =>
        EnqueueAsync(
            ToPooledWork(run, accelerator, requiredLabels),
            _options.QueueLimit,
            cancellationToken
        );

    public Task RemoveAsync(TrainingRunId run, CancellationToken cancellationToken) =>
        RemoveAsync(WorkKey.Of(run), cancellationToken);

    public Task<int?> GetPositionAsync(TrainingRunId run, CancellationToken cancellationToken)
    {
        ChangeNotes.Require(ResourceKind.Task, run.Value);
        return GetPositionAsync(WorkKey.Of(run), cancellationToken);
    }

    public Task<TrainingPoolSnapshot> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(
            ChangeNotes.Filter(
                PoolSnapshots.Create(_leasing, _options.QueueLimit, time.GetUtcNow())
            )
        );

    private static PooledWork ToPooledWork(
        TrainingRunId run,
        string accelerator,
        IReadOnlyDictionary<string, string> requiredLabels
    ) =>
        new()
        {
            Work = WorkKey.Of(run),
            Accelerator = accelerator,
            RequiredLabels = requiredLabels,
        };
}
