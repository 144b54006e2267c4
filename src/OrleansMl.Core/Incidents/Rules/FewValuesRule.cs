using static OrleansMl.Core.Incidents.Rules.ColumnValues;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>Finds a source that is rarely refreshed: far fewer distinct values than in any earlier block, including a sound live one.</summary>
internal sealed class FewValuesRule : IChangeRule
{
    public Incident? Find(ColumnChange change)
    {
        var distinct = change.Block.Distinct;
        var fewest = Math.Min(change.Limits.MinDistinct, change.Previous.Distinct);
        if (
            !change.CanShowDefaults
            || change.Memory.Sound is null
            || change.HasShortWindows
            || distinct * CollapseFactor > fewest
            || change.Sorted.Length < change.Rows / 2
        )
            return null;

        var text =
            $"{change.Name} has only {distinct} different values, and had at least {fewest} before: is its source stuck?";
        return change.Report(
            IncidentCause.Stuck,
            1,
            text,
            Replays.Match(change.Index, change.History, change.Sorted)
        );
    }
}
