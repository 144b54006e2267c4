using OrleansMl.Core.Datasets.Profiles;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>Finds values that are the earlier ones times a factor, as <see cref="UnitChange"/> recognizes them.</summary>
internal sealed class UnitFactorRule : IChangeRule
{
    public Incident? Find(ColumnChange change)
    {
        if (change.Units is not { } units)
            return null;

        // A temperature's zero is arbitrary, so a cold spell can halve it, and near that zero it shrinks by any factor.
        var isTemperature = ColumnNameHints.IsTemperature(change.Column.Name);
        var needsLargeFactor = change.Timing.IsBrief || isTemperature;
        if (
            units.Find(
                change.Sorted,
                change.Block,
                change.Previous,
                change.Limits.Blocks,
                needsLargeFactor
            )
            is not { } conversion
        )
            return null;

        var isColdSpell =
            isTemperature && conversion.Factor < 1 && !UnitConversion.Common.Contains(conversion);
        return isColdSpell ? null : change.ReportConversion(conversion);
    }
}
