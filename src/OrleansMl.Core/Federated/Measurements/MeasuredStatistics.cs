using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;
using static OrleansMl.Updates.Measurements.MeasurementLayout;

namespace OrleansMl.Core.Federated.Measurements;

/// <summary>Computes column statistics from the devices' sums.</summary>
public static class MeasuredStatistics
{
    private static readonly int[] Percentiles = [5, 25, 50, 75, 95];

    public static (FederatedStatistics Statistics, IReadOnlyList<string> Notes) Compute(
        MeasuredSums sums
    )
    {
        List<FederatedColumn> columns = [];
        var at = Header;
        foreach (var column in sums.Plan.Columns!)
        {
            var own = sums.Values[at..(at + LengthOf(column))];
            at += own.Length;
            var counted = new FederatedColumn
            {
                Column = column,
                Missing = own[Missing],
                Other = own[Other],
                Counts = own[(column.Min is null ? Values : Histogram)..],
            };
            columns.Add(
                column.Min is null
                    ? counted
                    : DescribeNumber(counted, own[Moments..Histogram], sums)
            );
        }

        return (
            new FederatedStatistics
            {
                Examples = sums.Examples,
                CountMargin = MeasuredSums.Z * sums.Noise,
                Columns = columns,
            },
            [
                .. sums.FindNotes(MeasurementPlans.Statistics),
                .. columns.SelectMany(column => FindNotes(column, sums)),
            ]
        );
    }

    /// <summary>Returns the value below which a fraction of a number's values lie, assuming that they fill each bin evenly.</summary>
    internal static double Quantile(FederatedColumn column, double fraction) =>
        Locate(column, fraction * column.Counts.Sum());

    private static FederatedColumn DescribeNumber(
        FederatedColumn column,
        double[] moments,
        MeasuredSums sums
    )
    {
        column = column with { OutOfRange = moments[0] };
        var count = sums.Examples - column.Missing - column.Other;
        if (!sums.IsEvident(count))
            return column;

        var min = column.Column.Min!.Value;
        var max = column.Column.Max!.Value;
        var radius = (max - min) / 2;
        var scaled = Math.Clamp(moments[1] / count, -1, 1);
        var mean = min + (radius * (1 + scaled));

        // The count is the difference of three noisy sums.
        var margin =
            MeasuredSums.Z * radius * sums.Noise * Math.Sqrt(1 + (3 * scaled * scaled)) / count;
        Dictionary<string, ConfidenceInterval> intervals = new()
        {
            ["mean"] = MeasuredSums.Interval(mean, margin, min, max),
        };
        foreach (var percentile in Percentiles)
            intervals[$"p{percentile:00}"] = QuantileInterval(
                column,
                percentile / 100.0,
                sums.Noise
            );

        return column with
        {
            Mean = mean,
            StandardDeviation =
                radius * Math.Sqrt(Math.Clamp((moments[2] / count) - (scaled * scaled), 0, 1)),
            Quantiles = Percentiles.ToDictionary(p => $"p{p:00}", p => Quantile(column, p / 100.0)),
            Intervals = intervals,
        };
    }

    /// <summary>Returns the bins in which the quantile may lie, given the noise in the counts below and above each bin's edge.</summary>
    private static ConfidenceInterval QuantileInterval(
        FederatedColumn column,
        double fraction,
        double noise
    )
    {
        var counts = column.Counts;
        var total = column.Counts.Sum();
        var low = 0;
        var high = 1;
        var below = 0.0;
        for (var edge = 1; edge < counts.Count; edge++)
        {
            below += counts[edge - 1];
            var excess = below - (fraction * total);
            var margin =
                MeasuredSums.Z
                * noise
                * Math.Sqrt(
                    (edge * Math.Pow(1 - fraction, 2))
                        + ((counts.Count - edge) * fraction * fraction)
                );
            if (excess < -margin && low == edge - 1)
                low = edge;
            if (excess <= margin)
                high = edge + 1;
        }

        return new()
        {
            Low = EdgeOf(column, low),
            High = EdgeOf(column, high < low + 1 ? low + 1 : high),
        };
    }

    private static double Locate(FederatedColumn column, double rank)
    {
        var below = 0.0;
        foreach (var (bin, count) in column.Counts.Index())
        {
            if (count > 0 && below + count >= rank)
                return EdgeOf(column, bin + Math.Clamp((rank - below) / count, 0, 1));
            below += count;
        }
        return column.Column.Max!.Value;
    }

    internal static double EdgeOf(FederatedColumn column, double bin) =>
        double.Lerp(column.Column.Min!.Value, column.Column.Max!.Value, bin / column.Counts.Count);

    private static IEnumerable<string> FindNotes(FederatedColumn column, MeasuredSums sums)
    {
        var declared = column.Column;
        if (sums.IsEvident(column.Missing) && !sums.IsEvident(sums.Examples - column.Missing))
            yield return $"No example has a value in the column '{declared.Name}'. Check its name.";
        if (sums.IsEvident(column.Other))
            yield return $"{column.Other:N0} values of '{declared.Name}' are {(declared.Min is null ? "not among its listed values" : "not numbers")}.";
        if (sums.IsEvident(column.OutOfRange))
            yield return $"{column.OutOfRange:N0} values of '{declared.Name}' are outside its range of {declared.Min} to {declared.Max}, and count as the nearest end.";
    }
}
