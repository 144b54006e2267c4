using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;
using static OrleansMl.Updates.Measurements.MeasurementLayout;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>
/// Computes column statistics from the devices' sums. Nothing else reads those sums, and the result holds only what may be shown, so all that
/// is derived from it may be shown too.
/// </summary>
public static class MeasuredStatistics
{
    /// <summary>With noise, a range holds all values unless this many standard deviations of them lie outside it.</summary>
    private const double MinOutside = 2.5;

    private static readonly int[] Percentiles = [5, 25, 50, 75, 95];

    public static (FederatedStatistics Statistics, IReadOnlyList<string> Notes) Compute(
        MeasuredSums sums
    )
    {
        var disclosure = sums.Noise > 0 ? null : Disclosure.Of(sums);
        var entries = CountedColumn.Of(sums).ToList();
        var statistics = new FederatedStatistics
        {
            Examples = sums.Examples,
            CountMargin = MeasuredSums.Z * sums.Noise,
            MinDevices = disclosure is null ? 1 : Disclosure.MinDevices,
            Columns = entries.ConvertAll(ranges =>
                disclosure is null ? DescribeNoisy(ranges, sums) : Describe(ranges, disclosure)
            ),
        };

        List<string> notes = [.. sums.FindNotes(MeasurementPlans.Statistics)];
        if (disclosure is not null && sums.Devices < Disclosure.MinDevices)
            notes.Add(
                $"Only {sums.Devices} devices were counted, and statistics show nothing that fewer than {Disclosure.MinDevices} contributed. A model gets its scaling from the declared ranges."
            );
        else
            foreach (var (column, ranges) in statistics.Columns.Zip(entries))
                notes.AddRange(FindNotes(column, ranges[0], sums, disclosure));
        return (statistics, notes);
    }

    /// <summary>Adds the histograms to statistics that have complete counts in the declared bins.</summary>
    public static FederatedStatistics Restate(FederatedStatistics statistics) =>
        statistics with
        {
            MinDevices = 1,
            Columns =
            [
                .. statistics.Columns.Select(column =>
                    column with
                    {
                        Histogram = JoinedHistogram.OfEqualBins(column),
                    }
                ),
            ],
        };

    private static FederatedColumn Describe(List<CountedColumn> ranges, Disclosure disclosure)
    {
        var declared = ranges[0];
        if (declared.Column.Min is null)
            return Count(declared.Column, disclosure.Suppress(declared.Sums, declared.Devices));

        // A device with values has a sum of squares, unless all are the center of the range.
        var count = declared.Bins.Sum();
        var devices = ranges.Max(range => range.Devices.Skip(Moments + 2).Max());
        var column = Count(
            declared.Column,
            disclosure.Suppress(
                [.. declared.Sums[..Values], count],
                [.. declared.Devices[..Values], devices]
            )
        );
        if (column.Counts[0] == 0)
            return column;

        var bins = new JoinedHistogram(declared.Column, ranges, count, _ => true).Merge(disclosure);
        var counts = Disclosure.Spread([.. bins.Select(bin => bin.Count)], column.Counts[0]);

        // Subtracted from an outer bin, the values out of range must not leave a count that may not be shown.
        var showsOutside =
            disclosure.Allows(declared.OutOfRange, declared.Devices[Moments])
            && ((double[])[counts[0], counts[^1], counts[0] + counts[^1]]).All(outer =>
                outer <= declared.OutOfRange || disclosure.Allows(outer - declared.OutOfRange)
            );
        var (mean, deviation) = ranges[FindNarrowest(ranges, noise: 0)].FindMoments(count);
        return AddQuantiles(
            column with
            {
                OutOfRange = showsOutside ? declared.OutOfRange : 0,
                Mean = mean,
                StandardDeviation = deviation,
                Histogram = [.. bins.Zip(counts, (bin, own) => bin with { Count = own })],
            },
            new() { Low = mean, High = mean },
            noise: 0
        );
    }

    private static FederatedColumn DescribeNoisy(List<CountedColumn> ranges, MeasuredSums sums)
    {
        var declared = ranges[0];
        var column = Count(declared.Column, declared.Sums);
        if (declared.Column.Min is null)
            return column;

        column = column with { Counts = declared.Bins, OutOfRange = declared.OutOfRange };
        var count = sums.Examples - column.Missing - column.Other;
        if (!sums.IsEvident(count))
            return column;

        // Wider ranges hold only noise, and so do narrower ones without values.
        var level = FindNarrowest(ranges, sums.Noise);
        var narrowest = ranges[level];
        List<CountedColumn> used =
        [
            narrowest,
            .. ranges.Skip(level + 1).TakeWhile(range => sums.IsEvident(count - range.OutOfRange)),
        ];
        var histogram = new JoinedHistogram(declared.Column, used, count, range =>
            ReferenceEquals(range, narrowest)
            || range.Bins[..^1].Skip(range.Min < 0 ? 1 : 0).Any(sums.IsEvident)
        );
        var (mean, deviation) = narrowest.FindMoments(count);

        // Noise can hide a few large values, so the interval is that of the declared range. The count is the difference of three noisy sums.
        var radius = (declared.Max - declared.Min) / 2;
        var unclipped = declared.FindMoments(count).Mean;
        var scaled = ((unclipped - declared.Min) / radius) - 1;
        var margin =
            MeasuredSums.Z * radius * sums.Noise * Math.Sqrt(1 + (3 * scaled * scaled)) / count;
        var interval = MeasuredSums.Interval(unclipped, margin, declared.Min, declared.Max);
        return AddQuantiles(
            column with
            {
                Mean = mean,
                StandardDeviation = deviation,
                Histogram = histogram.ToBins(),
            },
            new() { Low = Math.Min(mean, interval.Low), High = Math.Max(mean, interval.High) },
            sums.Noise
        );
    }

    private static FederatedColumn Count(StatisticsColumn column, double[] sums) =>
        new()
        {
            Column = column,
            Missing = sums[Missing],
            Other = sums[Other],
            Counts = sums[Values..],
        };

    /// <summary>Returns the index of the narrowest range that holds all values, or else that of the declared one.</summary>
    private static int FindNarrowest(List<CountedColumn> ranges, double noise) =>
        Math.Max(0, ranges.FindLastIndex(range => range.OutOfRange <= MinOutside * noise));

    private static FederatedColumn AddQuantiles(
        FederatedColumn column,
        ConfidenceInterval ofMean,
        double noise
    )
    {
        var quantiles = BinnedQuantiles.Of(column, isNoisy: noise > 0);
        Dictionary<string, ConfidenceInterval> intervals = new() { ["mean"] = ofMean };
        foreach (var p in Percentiles)
            intervals[$"p{p:00}"] = QuantileInterval(column.Histogram, p / 100.0, noise);

        return column with
        {
            Quantiles = Percentiles.ToDictionary(p => $"p{p:00}", p => quantiles.Find(p / 100.0)),
            Intervals = intervals,
        };
    }

    /// <summary>Returns the bins in which the quantile may lie, given the noise in the counts below and above each bin's edge.</summary>
    private static ConfidenceInterval QuantileInterval(
        IReadOnlyList<FederatedBin> bins,
        double fraction,
        double noise
    )
    {
        var total = bins.Sum(bin => bin.Count);
        var low = 0;
        var high = 0;
        var below = 0.0;
        for (var edge = 1; edge < bins.Count; edge++)
        {
            below += bins[edge - 1].Count;
            var excess = below - (fraction * total);
            var margin =
                MeasuredSums.Z
                * noise
                * Math.Sqrt(
                    (edge * Math.Pow(1 - fraction, 2)) + ((bins.Count - edge) * fraction * fraction)
                );
            if (excess < -margin && low == edge - 1)
                low = edge;
            if (excess <= margin)
                high = edge;
        }

        return new() { Low = bins[low].Min, High = bins[Math.Max(low, high)].Max };
    }

    private static IEnumerable<string> FindNotes(
        FederatedColumn column,
        CountedColumn counted,
        MeasuredSums sums,
        Disclosure? disclosure
    )
    {
        var declared = column.Column;
        if (sums.IsEvident(column.Missing) && !sums.IsEvident(sums.Examples - column.Missing))
            yield return $"Few or no devices have a value in the column '{declared.Name}'. Check its name.";
        if (sums.IsEvident(column.Other))
            yield return $"{column.Other:N0} values of '{declared.Name}' are {(declared.Min is null ? "not among its listed values" : "not numbers")}.";

        var hasOutside =
            declared.Min is not null
            && (
                disclosure?.Allows(counted.OutOfRange, counted.Devices[Moments])
                ?? sums.IsEvident(counted.OutOfRange)
            );
        if (hasOutside)
            yield return $"{(column.OutOfRange > 0 ? $"{column.OutOfRange:N0}" : "Some")} values of '{declared.Name}' are outside its range of {declared.Min} to {declared.Max}, and count as the nearest end.";
    }
}
