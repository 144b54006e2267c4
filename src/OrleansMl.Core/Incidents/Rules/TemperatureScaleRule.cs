using OrleansMl.Core.Datasets.Profiles;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>
/// Finds a switch between Celsius and Fahrenheit in a column that is named like a temperature. These scales differ by an offset, which
/// a season can mimic, so the move must also be abrupt or lead to values that no earlier block had.
/// </summary>
internal sealed class TemperatureScaleRule : IChangeRule
{
    public Incident? Find(ColumnChange change) =>
        change.Units is not null
        && ColumnNameHints.IsTemperature(change.Column.Name)
        && (change.IsAbrupt || !change.IsFamiliar)
        && UnitChange.FindTemperature(change.Block.Mean, change.Previous.Mean) is { } conversion
            ? change.ReportConversion(conversion)
            : null;
}
