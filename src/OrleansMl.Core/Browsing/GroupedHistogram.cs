using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Charts;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Browsing;

/// <summary>Counts groups of numbers in common bins of equal width, whose edges are round values.</summary>
internal static class GroupedHistogram
{
    private const int TargetBins = 40;
    private const double Tail = 0.005;
    private const double Day = TimeSpan.MicrosecondsPerDay;

    private static readonly double[] DateUnits =
    [
        Day,
        TimeSpan.MicrosecondsPerHour,
        TimeSpan.MicrosecondsPerMinute,
        TimeSpan.MicrosecondsPerSecond,
    ];

    /// <summary>Returns the bins. At least one group must have values.</summary>
    public static List<ProfileBin> Of(IReadOnlyList<ColumnValues> groups)
    {
        var filled = groups.Where(group => group.Count > 0).ToList();
        var isDate = filled[0].Column.Kind is ColumnKind.Date;
        var isInteger = filled.TrueForAll(group =>
            group.Column.Kind is ColumnKind.Integer or ColumnKind.Text
        );
        var (low, high) = ChooseRange(filled);
        var step = isDate ? DateStep(high - low) : NumberStep(low, high, isInteger);

        var edges = isDate ? DateEdges(low, high, step) : NumberEdges(low, high, step);
        var first = Math.Round(edges[0] / step);
        var count = edges.Length - 1;

        var isSingle = isInteger && step == 1;
        var marks = new ChartScale([edges[0], edges[^1]], 0, 1, TargetBins);
        var perMark = isDate ? Math.Max(2, (count + 1) / 2) : BinsPerMark(count, isSingle);
        var bins = edges
            .Zip(edges.Skip(1))
            .Select(
                (range, i) =>
                    new ProfileBin(
                        isSingle
                            ? Text(range.First)
                            : $"{Text(range.First)} to under {Text(range.Second)}",
                        Count(range.First, range.Second)
                    )
                    {
                        Mark = MarkAt(i),
                        IsSingle = isSingle,
                    }
            )
            .ToList();

        var below = new ProfileBin(
            $"under {Text(edges[0])}",
            Count(double.NegativeInfinity, edges[0])
        );
        var above = new ProfileBin(
            $"{Text(edges[^1])} or more",
            Count(edges[^1], double.PositiveInfinity)
        );
        if (below.Counts.Sum() > 0)
            bins.Insert(0, below with { IsTail = true });
        if (above.Counts.Sum() > 0)
            bins.Add(above with { IsTail = true });
        return bins;

        long[] Count(double from, double to) =>
            [.. groups.Select(group => (long)group.CountBelow(to) - group.CountBelow(from))];

        string Text(double edge) =>
            isDate
                ? DatasetDates.Format((long)edge)
                : edge.ToString("G15", CultureInfo.InvariantCulture);

        string? MarkAt(int i)
        {
            if (isDate)
                return i % perMark == perMark / 2 ? Text(edges[i]) : null;
            if ((first + i) % perMark != 0)
                return null;
            return Text(edges[i]) is { Length: <= 5 } text ? text : marks.Label(edges[i]);
        }
    }

    // A few outliers would squeeze all other values into one bin.
    private static (double Low, double High) ChooseRange(List<ColumnValues> groups)
    {
        var min = groups.Min(group => group.Sorted[0]);
        var max = groups.Max(group => group.Sorted[^1]);
        var low = groups.Min(group => group.Quantile(Tail));
        var high = groups.Max(group => group.Quantile(1 - Tail));
        if (high > low)
        {
            var margin = (high - low) / 2;
            min = low - min > margin ? low : min;
            max = max - high > margin ? high : max;
        }

        // Differences of larger numbers would overflow.
        return (Math.Clamp(min, -1e300, 1e300), Math.Clamp(max, -1e300, 1e300));
    }

    private static double[] DateEdges(double low, double high, double step)
    {
        var unit = Math.Min(step, Day);
        var start = Math.Floor(low / unit) * unit;
        return
        [
            .. Enumerable
                .Range(0, (int)((high - start) / step) + 2)
                .Select(i => start + (i * step)),
        ];
    }

    // Decimal rounding makes 3 × 0.1 the same number as a cell that reads 0.3. The spare edges allow for the division's rounding.
    private static double[] NumberEdges(double low, double high, double step)
    {
        var first = Math.Floor(low / step) - 1;
        double[] edges =
        [
            .. Enumerable
                .Range(0, (int)((high - low) / step) + 5)
                .Select(i => Round((first + i) * step)),
        ];
        return edges[
            Array.FindLastIndex(edges, edge => edge <= low)..(
                Array.FindIndex(edges, edge => edge > high) + 1
            )
        ];
    }

    private static double NumberStep(double low, double high, bool isInteger)
    {
        // The edges have 15 significant digits, and must differ.
        var smallest = Math.Max(
            Math.Max(Math.Abs(low), Math.Abs(high)) * 1e-13,
            isInteger ? 1 : 1e-290
        );
        var width = Math.Max((high - low) / TargetBins, smallest);
        return new ChartScale([0, width], 0, 1, marks: 1).Step;
    }

    private static double DateStep(double span)
    {
        var unit = DateUnits.FirstOrDefault(each => span >= 4 * each, DateUnits[^1]);
        var units = Math.Max(1, Math.Ceiling(span / unit / TargetBins));

        // Bins of whole weeks do not alternate between more and fewer weekend days.
        return unit == Day && units > 3 ? Math.Ceiling(units / 7) * 7 * Day : units * unit;
    }

    private static int BinsPerMark(int bins, bool isSingle) =>
        bins switch
        {
            <= 5 => 1,
            <= 12 => 2,
            <= 25 => 5,
            _ => isSingle && bins <= 32 ? 5 : 10,
        };

    private static double Round(double edge) =>
        double.Parse(
            edge.ToString("G15", CultureInfo.InvariantCulture),
            CultureInfo.InvariantCulture
        ) + 0.0;
}
