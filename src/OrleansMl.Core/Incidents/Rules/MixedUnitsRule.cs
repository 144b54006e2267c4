using static OrleansMl.Core.Incidents.Rules.ColumnValues;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>Finds a second mode far above the history's maximum, as when only some sources switch to a smaller unit.</summary>
internal sealed class MixedUnitsRule : IChangeRule
{
    public Incident? Find(ColumnChange change)
    {
        if (change.Units?.FindMixed(change.Sorted) is not var (fraction, factor))
            return null;

        var text =
            $"{Percent(fraction)} of the values of {change.Name} are more than 10 times the previous maximum: are they in another unit?";
        var replay = Replays.Map(change.Index, (value, draw) =>
            draw < fraction ? value * factor : value
        );
        return change.Report(IncidentCause.UnitChange, fraction, text, replay) with
        {
            IsCertain = true,
        };
    }
}
