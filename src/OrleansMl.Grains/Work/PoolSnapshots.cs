using OrleansMl.Contracts.Training;
using OrleansMl.Core.Work;

namespace OrleansMl.Grains.Work;

/// <summary>Describes the pool in the API's format, which distinguishes training runs from other tasks.</summary>
internal static class PoolSnapshots
{
    public static TrainingPoolSnapshot Create(
        SlotLeasing leasing,
        int queueLimit,
        DateTimeOffset now
    ) =>
        new()
        {
            Slots = [.. leasing.Slots(now).Select(ToApiSlot)],
            Queue =
            [
                .. leasing.Queue.Select(waiting => ToRunId(waiting.Work)).OfType<TrainingRunId>(),
            ],
            QueueLimit = queueLimit,
            WorkSlots = leasing.WorkSlots(now),
        };

    /// <summary>Moves the holder's key into the field that the snapshot has for its type.</summary>
    private static SlotSnapshot ToApiSlot(SlotSnapshot slot)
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
}
