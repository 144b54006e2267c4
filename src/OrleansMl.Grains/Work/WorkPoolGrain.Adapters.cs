using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;

namespace OrleansMl.Grains.Work;

// The released interfaces speak of training runs. These methods translate between them and the pool's tasks, and decide nothing.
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

    public Task EndLeaseAsync(
        TrainingRunId run,
        int attempt,
        bool requeue,
        string accelerator,
        IReadOnlyDictionary<string, string> requiredLabels,
        CancellationToken cancellationToken
    ) =>
        EndLeaseAsync(
            ToPooledWork(run, accelerator, requiredLabels),
            attempt,
            "",
            requeue,
            cancellationToken
        );

    public Task<int?> GetPositionAsync(TrainingRunId run, CancellationToken cancellationToken)
    {
        ChangeNotes.Require(ResourceKind.Task, run.Value);
        return GetPositionAsync(WorkKey.Of(run), cancellationToken);
    }

    public Task<TrainingPoolSnapshot> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(
            ChangeNotes.Filter(
                new TrainingPoolSnapshot
                {
                    Slots = [.. _leasing.Slots(time.GetUtcNow()).Select(ToReleasedSlot)],
                    Queue =
                    [
                        .. _leasing
                            .Queue.Select(waiting => ToRunId(waiting.Work))
                            .OfType<TrainingRunId>(),
                    ],
                    QueueLimit = _options.QueueLimit,
                    WorkSlots = _leasing.WorkSlots(time.GetUtcNow()),
                }
            )
        );

    /// <summary>Moves the holder's key into the field that the released snapshot has for its type.</summary>
    private static SlotSnapshot ToReleasedSlot(SlotSnapshot slot)
    {
        if (!WorkKey.TryParse(slot.Work, null, out var holder))
            return slot;
        return ToRunId(holder) is { } run
            ? slot with
            {
                Run = run,
                Work = null,
            }
            : slot with
            {
                Work = holder.Id,
            };
    }

    private static TrainingRunId? ToRunId(WorkKey work) =>
        work.Type == WorkKey.RunType ? new TrainingRunId(work.Id) : null;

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
