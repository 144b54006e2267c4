using static System.FormattableString;
using static OrleansMl.Core.Incidents.Rules.ColumnValues;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>Finds a stuck source: one value in every row, although even the most uniform earlier block had others.</summary>
internal sealed class ConstantRule : IChangeRule
{
    public Incident? Find(ColumnChange change)
    {
        var constant = change.Block.Minimum;

        // A value that changes between blocks is slow, and not stuck.
        var hasMoved = change.Memory.Faulty is { Distinct: 1 } last && last.Minimum != constant;
        if (change.Varies || change.Timing.IsShort || hasMoved)
            return null;

        var value = change.Column.IsCategory
            ? $"'{change.Column.Categories.ElementAtOrDefault((int)constant) ?? "(other)"}'"
            : Invariant($"{constant:G7}");
        var text = $"{change.Name} is {value} in every row: is its source stuck?";
        var replay = Replays.Replace(change.Index, 1, constant);
        return change.Report(IncidentCause.Stuck, 1, text, replay) with
        {
            IsCertain = change.Limits.MinDistinct > CollapseFactor,
        };
    }
}
