using static System.FormattableString;
using static OrleansMl.Core.Incidents.Rules.ColumnValues;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>
/// Finds many values beyond the range of the history and the previous block. The range is widened by a part of itself, or by half of the
/// history's largest jump if that is more, so that a trend stays inside it.
/// </summary>
internal sealed class OutOfRangeRule : IChangeRule
{
    private const double MinExcessRanges = 0.15;

    public Incident? Find(ColumnChange change)
    {
        var history = change.History;
        var halfJump = change.Limits.MaxJump / 2;
        if (
            !change.CanJump
            || change.Column.IsCategory
            || history.IsCalendar
            || !(change.Distance > halfJump)
        )
            return null;

        var high = Math.Max(history.Sorted[^1], change.Previous.Maximum);
        var low = Math.Min(history.Sorted[0], change.Previous.Minimum);
        var margin = Math.Max(MinExcessRanges * (high - low), halfJump);
        var beyond =
            (double)change.Sorted.Count(value => value > high + margin || value < low - margin)
            / change.Sorted.Length;
        return beyond >= MinIncrease && high > low
            ? change.ReportJump(
                beyond,
                Invariant(
                    $"{change.Name} is well outside its earlier range, {low:G6} to {high:G6}, in {Percent(beyond)} of the rows"
                )
            )
            : null;
    }
}
