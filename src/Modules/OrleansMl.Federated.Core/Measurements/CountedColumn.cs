using OrleansMl.Contracts.Federated;
using static OrleansMl.Updates.Measurements.MeasurementLayout;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>The total of one entry of a statistics round's plan: a category, or one of a number's ranges.</summary>
/// <param name="Devices">For each sum, the number of devices that reported a contribution to it.</param>
internal sealed record CountedColumn(StatisticsColumn Column, double[] Sums, double[] Devices)
{
    public double Min => Column.Min!.Value;

    public double Max => Column.Max!.Value;

    public double OutOfRange => Sums[Moments];

    public double[] Bins { get; } = Column.Min is null ? [] : Sums[Histogram..];

    /// <summary>Splits a round's total into its columns. Each has one entry, or a number's ranges from the widest to the narrowest.</summary>
    public static IEnumerable<List<CountedColumn>> Of(MeasuredSums sums)
    {
        var plan = sums.Plan;
        var devices =
            plan.Indicators > 0 ? sums.Values[^plan.Indicators..] : new double[plan.Length];
        List<CountedColumn> entries = [];
        var at = Header;
        foreach (var column in plan.Columns!.SkipLast(plan.Indicators > 0 ? 1 : 0))
        {
            var own = at..(at + LengthOf(column));
            entries.Add(new(column, sums.Values[own], devices[own]));
            at = own.End.Value;
        }
        return entries.GroupBy(entry => entry.Column.Name).Select(ranges => ranges.ToList());
    }

    /// <summary>Returns the value at which a bin begins.</summary>
    public double EdgeOf(int bin) => double.Lerp(Min, Max, (double)bin / Bins.Length);

    /// <summary>Returns the mean and the standard deviation of the values, each of which counts as at most the range's end.</summary>
    public (double Mean, double Deviation) FindMoments(double count)
    {
        var radius = (Max - Min) / 2;
        var scaled = Math.Clamp(Sums[Moments + 1] / count, -1, 1);
        var variance = Math.Clamp((Sums[Moments + 2] / count) - (scaled * scaled), 0, 1);
        return (Min + (radius * (1 + scaled)), radius * Math.Sqrt(variance));
    }
}
