using static OrleansMl.Core.Incidents.Rules.ColumnValues;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>
/// Finds zero inflation, as when a default replaces missing values. The fraction of zeros must exceed the largest of any earlier block by its
/// sampling noise, and by a margin that grows with how much that fraction varied between those blocks.
/// </summary>
internal sealed class ZerosRule : IChangeRule
{
    public Incident? Find(ColumnChange change)
    {
        if (!change.CanShowDefaults)
            return null;

        var zeros = change.Block.ZeroFraction;
        var overall = change.History.FractionOf(0);
        var usual = Math.Max(change.Limits.MaxZeroFraction, change.Previous.ZeroFraction);
        var variation = Math.Max(0, usual - overall);
        if (zeros <= usual + ((variation + MinIncrease) / 2) + change.Noise(usual))
            return null;

        var added = zeros - overall;
        var text =
            $"{change.Name} is 0 in {Percent(zeros)} of the rows, and was in at most {Percent(usual)} before: do zeros replace missing values?";
        return change.Report(
            IncidentCause.Zeros,
            added,
            text,
            Replays.Replace(change.Index, added, 0)
        );
    }
}
