using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Delays;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>New outcomes as rows, with the verdict on each.</summary>
/// <param name="Reasons">Why each row is held back; null for a sound one.</param>
/// <param name="Calibration">The calibration after the sound rows.</param>
public sealed record ScreenedOutcomes(
    IReadOnlyList<DatasetColumn> Schema,
    DatasetBatch Batch,
    IReadOnlyList<HoldReason?> Reasons,
    ScreenMemory Memory,
    CalibrationState Calibration
)
{
    /// <summary>The reason for each row of <see cref="SelectHeld"/>.</summary>
    public IReadOnlyList<HoldReason> Faults { get; } = [.. Reasons.OfType<HoldReason>()];

    /// <summary>When the held rows were predicted, in order.</summary>
    public required IReadOnlyList<DateTimeOffset> HeldTimes { get; init; }

    public DatasetBatch SelectSound() =>
        BatchRows.Where(Batch, Schema, row => Reasons[row] is null);

    public DatasetBatch SelectHeld() =>
        BatchRows.Where(Batch, Schema, row => Reasons[row] is not null);

    /// <summary>Returns the state once the rows are stored.</summary>
    public RetrainingState ApplyTo(RetrainingState state) =>
        state with
        {
            Screen = Memory,
            Calibration = Calibration,
            Collecting = state.Collecting with
            {
                Faulty = FaultyPeriod.Add(state.Collecting.Faulty, HeldTimes, Reasons.Count),
            },
        };
}
