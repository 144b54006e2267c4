using static System.FormattableString;
using static OrleansMl.Core.Incidents.Rules.ColumnValues;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>
/// Finds a rescaling that is too small for <see cref="UnitFactorRule"/>. Values that come in fixed steps repeat, and any factor moves them off
/// that grid. The rule needs mostly values that never occurred, and a move of the distribution, which a finer resolution alone does not cause.
/// </summary>
internal sealed class OffGridRule : IChangeRule
{
    private const double MinNovelFraction = 0.6;

    public Incident? Find(ColumnChange change)
    {
        var history = change.History;
        var block = change.Block;
        var previous = change.Previous;
        if (change.Units is null || change.Timing.IsBrief || !history.RepeatsValues)
            return null;

        var novel =
            (double)change.Sorted.Count(value => Array.BinarySearch(history.Distinct, value) < 0)
            / change.Sorted.Length;
        var ratio = block.Mean / previous.Mean;
        var isScale = block.Distinct >= CollapseFactor && previous.Mean != 0 && ratio > 0;
        if (
            novel <= MinNovelFraction
            || !isScale
            || change.Distance < MinJumpDeviations * history.Deviation
        )
            return null;

        var text = Invariant(
            $"{change.Name} has values that never occurred in {Percent(novel)} of the rows, and its mean went from {previous.Mean:G4} to {block.Mean:G4}: did the unit change?"
        );
        return change.Report(
            IncidentCause.UnitChange,
            novel,
            text,
            Replays.Map(change.Index, (value, _) => value * ratio)
        );
    }
}
