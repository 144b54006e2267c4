namespace OrleansMl.Core.Browsing;

/// <summary>A column's summary over one group of rows. The numbers are in the profile's <see cref="ProfileMeasure"/>.</summary>
/// <param name="Count">The rows that have a value.</param>
/// <param name="Missing">The rows that have none.</param>
/// <param name="Quartiles">The minimum, the three quartiles and the maximum; empty without values, and for text and boolean categories.</param>
/// <param name="Mean">The mean; null where there are no quartiles.</param>
/// <param name="Deviation">The population standard deviation; null where there are no quartiles.</param>
/// <param name="Distinct">The number of distinct text or boolean values; null if there were too many to count, and for other types.</param>
public sealed record GroupSummary(
    long Count,
    long Missing,
    IReadOnlyList<double> Quartiles,
    double? Mean,
    double? Deviation,
    int? Distinct
)
{
    /// <summary>The fraction of the rows that have no value.</summary>
    public double MissingFraction => Missing == 0 ? 0 : (double)Missing / (Count + Missing);
}
