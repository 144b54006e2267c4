using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Architectures.Numbers;
using OrleansMl.Federated.Core.Measurements;

namespace OrleansMl.Federated.Core.Tables;

/// <summary>Estimates a column's distribution from a job's statistics, whose counts may be noisy, merged or left out.</summary>
internal sealed class ColumnDistribution
{
    /// <summary>A noisy count is taken for 0 unless it exceeds this many standard deviations of the noise.</summary>
    private const double EvidentDeviations = 1.5;

    /// <summary>The same, where one false count would distort the result.</summary>
    private const double CertainDeviations = 3;

    /// <summary>The fraction of the values that noisy counts are assumed to hide anywhere in the range.</summary>
    private const double HiddenFraction = 0.03;

    /// <summary>The outer knots are at most this many scales from the center. A small cohort underestimates a long tail, so that is far.</summary>
    private const double MaxReach = 100;

    private const double NormalQuartileRange = 1.35;

    /// <summary>Rounding can cause a standard deviation of this fraction of the values' distance from the range's origin.</summary>
    private const double RoundingDeviation = 1e-3;

    /// <summary>Single precision cannot resolve a narrower ramp, relative to its scaled ends.</summary>
    private const double MinRampWidth = 1e-5;

    /// <summary>With fewer rows in a cohort, one of them may well be the only one with a different value.</summary>
    private const int MinSpreadRows = 50;
    private const double MaxSpreadFraction = 0.5;

    /// <summary>Without statistics, knots shrink towards the range's origin by at least this factor, and at most this often.</summary>
    private const double MinShrinkage = 3;
    private const int MaxShrunkKnots = 12;
    private const int EvenRamps = 8;

    /// <summary>A noisy target's least scale if its tail is in no certain bin: this many bins, and at most this fraction of the range.</summary>
    private const double HiddenTailBins = 12;
    private const double HiddenTailFraction = 0.025;

    /// <summary>The factor by which the certain bins of a target that is mostly 0 understate its standard deviation.</summary>
    private const double ThinTailFactor = 2.5;

    /// <summary>In scales. Hardly any target is further from the center.</summary>
    internal const double TargetReach = 20;

    private const int SampledQuantiles = 200;

    /// <summary>The octiles, and a knot that separates a long tail.</summary>
    private static readonly double[] ExactKnots =
    [
        .. Enumerable.Range(1, 7).Select(octile => octile / 8.0),
        0.98,
    ];
    private static readonly double[] NoisyKnots = [0.25, 0.5, 0.75];

    private readonly FederatedColumn _column;
    private readonly double _noise;
    private readonly IReadOnlyList<FederatedBin> _bins;
    private readonly Lazy<BinnedQuantiles> _quantiles;

    /// <param name="devices">The fewest devices that the counts can come from.</param>
    public ColumnDistribution(FederatedColumn column, FederatedStatistics statistics, int devices)
    {
        _column = column;
        _noise = statistics.CountMargin / MeasuredSums.Z;
        _bins = column.Column.Min is null ? [] : BinsOf(column);
        var counts = _bins.Count == 0 ? column.Counts : [.. _bins.Select(bin => bin.Count)];
        Fractions = IsNoisy
            ? Denoise(counts, Math.Max(statistics.Examples, devices))
            : AddSuppressed(counts, statistics, devices);
        _quantiles = new(() =>
            new(
                _bins.Zip(Fractions, (bin, fraction) => bin with { Count = fraction }),
                !IsNoisy && column is { Mean: { } mean, StandardDeviation: { } deviation }
                    ? (mean, deviation)
                    : null
            )
        );
    }

    /// <summary>The fraction of the values in each bin, or of each category.</summary>
    public double[] Fractions { get; }

    /// <summary>A number's mean, or its median if noise makes the mean unreliable.</summary>
    public double Center =>
        IsNoisy ? Quantile(0.5) : _column.Mean ?? NestedRanges.OriginOf(_column.Column);

    /// <summary>A number's standard deviation, or what its quartiles or its range suggest for it.</summary>
    public double Scale =>
        IsNoisy ? (Quantile(0.75) - Quantile(0.25)) / NormalQuartileRange
        : Varies ? _column.StandardDeviation!.Value
        : (Max - Min) / MaxReach;

    private bool IsNoisy => _noise > 0;

    /// <summary>Whether exact statistics show how the values vary.</summary>
    private bool Varies =>
        _column.StandardDeviation
        > RoundingDeviation * Math.Abs(Center - NestedRanges.OriginOf(_column.Column));

    private double Min => _column.Column.Min!.Value;

    private double Max => _column.Column.Max!.Value;

    /// <summary>
    /// Returns the center and the scale of a numeric target. A private job clips residuals in units of that scale, so it must follow a long
    /// tail, which the quartiles miss.
    /// </summary>
    public (double Center, double Scale) DescribeTarget()
    {
        if (!IsNoisy && _column.Mean is null)
            return ((Min + Max) / 2, (Max - Min) / 4);

        var certain = _bins.Where(bin => bin.Count > CertainDeviations * _noise).ToList();
        if (!IsNoisy || certain.Count == 0)
            return (Center, Scale);

        var fullest = certain.MaxBy(bin => bin.Count)!;
        var width = fullest.Max - fullest.Min;
        var isMostlyOneValue =
            fullest.Count > certain.Sum(bin => bin.Count) / 2
            && _bins.All(bin => bin.Max - bin.Min > width / 2);
        var unplaced = _bins.Sum(bin => bin.Count) - certain.Sum(bin => bin.Count);
        var least =
            isMostlyOneValue && (certain.Count == 1 || unplaced > CertainDeviations * _noise)
                ? Math.Min(HiddenTailBins * width, HiddenTailFraction * (Max - Min))
                : 0;

        // The neighbors without a certain count keep a wide outer bin from spreading its values.
        var quantiles = new BinnedQuantiles(
            _bins.Select(bin => certain.Contains(bin) ? bin : bin with { Count = 1e-9 }),
            moments: null
        );
        var values = Enumerable
            .Range(0, SampledQuantiles)
            .Select(i => quantiles.Find((i + 0.5) / SampledQuantiles))
            .ToList();
        var mean = values.Average();
        var deviation = Math.Sqrt(values.Average(value => (value - mean) * (value - mean)));
        if (isMostlyOneValue)
        {
            // Noise hides the thin bins of a tail. The moments bound it, but only in a tight range.
            var margin = (Max - Min) * Math.Sqrt(_noise / certain.Sum(bin => bin.Count));
            var bound = double.Hypot(_column.StandardDeviation ?? 0, margin);
            deviation = Math.Clamp(bound, deviation, ThinTailFactor * deviation);
        }
        return (mean, Math.Max(Scale, Math.Max(least, deviation)));
    }

    /// <summary>Returns the part of a numeric target's range that holds nearly all values, or the whole range if that is unknown.</summary>
    public (double Min, double Max) FindTargetRange()
    {
        var (center, scale) = DescribeTarget();
        return IsNoisy || Varies
            ? (
                Math.Max(Min, center - (TargetReach * scale)),
                Math.Min(Max, center + (TargetReach * scale))
            )
            : (Min, Max);
    }

    /// <summary>Returns the piecewise-linear encoding of a number that was scaled with <see cref="Center"/> and <see cref="Scale"/>.</summary>
    public Ramps ToRamps()
    {
        var center = Center;
        var scale = Scale;
        var low = Math.Max(Scaled(Min), -MaxReach);
        var high = Math.Min(Scaled(Max), MaxReach);
        var inner =
            IsNoisy ? NoisyKnots.Select(Quantile)
            : Varies ? FindExactKnots()
            : FindRangeKnots();

        List<double> knots = [low];
        foreach (var knot in inner.Select(Scaled).Order())
            if (IsWide(knots[^1], knot) && IsWide(knot, high))
                knots.Add(knot);

        var isSpread =
            !IsNoisy
            && _bins.Sum(bin => bin.Count) >= MinSpreadRows
            && Fractions.Max() < MaxSpreadFraction;
        return Ramps.Of([.. knots, high], fraction => Scaled(Quantile(fraction)), isSpread);

        double Scaled(double value) => (value - center) / scale;

        static bool IsWide(double from, double to) =>
            to - from > MinRampWidth * Math.Max(Math.Abs(from), Math.Abs(to));
    }

    private static IReadOnlyList<FederatedBin> BinsOf(FederatedColumn number) =>
        number.Histogram.Count > 0
            ? number.Histogram
            :
            [
                new()
                {
                    Min = number.Column.Min!.Value,
                    Max = number.Column.Max!.Value,
                    Count = 0,
                },
            ];

    /// <summary>Gives the categories that were left out what the total lacks, or the examples of half as many devices as a count needs.</summary>
    private double[] AddSuppressed(
        IReadOnlyList<double> counts,
        FederatedStatistics statistics,
        int devices
    )
    {
        var lacking = statistics.Examples - _column.Missing - _column.Other - counts.Sum();
        var assumed = Math.Max(1, statistics.Examples) * Disclosure.MinDevices / (2.0 * devices);
        var each =
            _bins.Count > 1
                ? 0
                : Math.Max(lacking, assumed) / Math.Max(1, counts.Count(c => c == 0));
        double[] estimates = [.. counts.Select(count => count > 0 ? count : each)];
        var total = estimates.Sum();
        return Array.ConvertAll(estimates, count => count / total);
    }

    private double[] Denoise(IReadOnlyList<double> noisy, double examples)
    {
        // Most bins are empty if a few hold most values, and some of them would pass the lower threshold.
        var isConcentrated =
            _bins.Count > 0
            && noisy.Where(count => count > CertainDeviations * _noise).Sum() > examples / 2;
        double[] counts =
        [
            .. noisy.Select(
                (count, i) =>
                    count > EvidentDeviations * _noise
                    && (
                        !isConcentrated
                        || noisy.Take((i > 0 ? i - 1 : 0)..(i + 2)).Max()
                            > CertainDeviations * _noise
                    )
                        ? count
                        : 0
            ),
        ];
        var evident = counts.Sum();
        var weight = (1 - HiddenFraction) / Math.Max(evident, isConcentrated ? 0 : examples);
        var even = Math.Max(0, 1 - (weight * evident)) / counts.Length;
        return Array.ConvertAll(counts, count => (weight * count) + even);
    }

    private double Quantile(double fraction) => _quantiles.Value.Find(fraction);

    private IEnumerable<double> FindExactKnots()
    {
        // A frequent value has an empty bin after it. The knot moves to the end of its own bin, so that it gets one ramp and not several.
        var frequent = _bins
            .Where(
                (bin, i) => bin.Max - bin.Min < Scale && Fractions.ElementAtOrDefault(i + 1) == 0
            )
            .ToList();
        var knots = ExactKnots
            .Select(Quantile)
            .Select(knot => frequent.Find(bin => bin.Min <= knot && knot <= bin.Max)?.Max ?? knot);
        var tail = Math.Sqrt(MaxReach) * Scale;

        // Amounts often end at 0 inside a generous range, and their effect changes fastest there.
        return [.. knots, NestedRanges.OriginOf(_column.Column), Center - tail, Center + tail];
    }

    /// <summary>Returns evenly spaced knots, and ones that shrink towards the origin, because the range may be generous.</summary>
    private IEnumerable<double> FindRangeKnots()
    {
        var step = (Max - Min) / EvenRamps;
        var origin = NestedRanges.OriginOf(_column.Column);
        var shrinkage = Math.Max(MinShrinkage, Math.Pow(step, 1.0 / MaxShrunkKnots));
        var distances = Enumerable
            .Range(1, MaxShrunkKnots)
            .Select(power => step / Math.Pow(shrinkage, power))
            .Where(distance => distance >= 1);
        return
        [
            origin,
            .. Enumerable.Range(1, EvenRamps - 1).Select(i => Min + (i * step)),
            .. distances.SelectMany(distance => (double[])[origin - distance, origin + distance]),
        ];
    }
}
