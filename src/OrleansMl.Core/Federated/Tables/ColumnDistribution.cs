using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Measurements;
using OrleansMl.Core.Training.Architectures.Numbers;

namespace OrleansMl.Core.Federated.Tables;

/// <summary>Estimates a column's distribution from the devices' counts, which may carry privacy noise.</summary>
internal sealed class ColumnDistribution
{
    /// <summary>A noisy count is taken for 0 unless it exceeds this many standard deviations of the noise.</summary>
    private const double EvidentDeviations = 1.5;

    /// <summary>The fraction of the values that noisy counts are assumed to hide anywhere in the range.</summary>
    private const double HiddenFraction = 0.03;

    /// <summary>A small cohort underestimates the spread of a long-tailed column, so the scale is at least this fraction of the range.</summary>
    private const double MinScale = 0.01;

    private const double NormalQuartileRange = 1.35;

    /// <summary>With fewer rows in a cohort, one of them may well be the only one with a different value.</summary>
    private const int MinSpreadRows = 50;
    private const double MaxSpreadFraction = 0.5;

    /// <summary>The octiles, and a knot that separates a long tail.</summary>
    private static readonly double[] ExactKnots =
    [
        .. Enumerable.Range(1, 7).Select(octile => octile / 8.0),
        0.98,
    ];
    private static readonly double[] NoisyKnots = [0.25, 0.5, 0.75];

    private readonly FederatedColumn _column;
    private readonly bool _isNoisy;

    /// <param name="devices">The fewest devices that the counts can come from.</param>
    public ColumnDistribution(FederatedColumn column, FederatedStatistics statistics, int devices)
    {
        _column = column;
        _isNoisy = statistics.CountMargin > 0;
        var threshold = EvidentDeviations * statistics.CountMargin / MeasuredSums.Z;
        double[] counts = [.. column.Counts.Select(count => count > threshold ? count : 0)];
        var evident = counts.Sum();
        var total = Math.Max(evident, _isNoisy ? Math.Max(statistics.Examples, devices) : 1);
        var weight = (_isNoisy ? 1 - HiddenFraction : 1) / total;
        var even = Math.Max(0, 1 - (weight * evident)) / counts.Length;
        Fractions = Array.ConvertAll(counts, count => (weight * count) + even);
    }

    /// <summary>The fraction of the values in each bin, or of each category.</summary>
    public double[] Fractions { get; }

    /// <summary>A number's mean, or its median if noise makes the mean unreliable.</summary>
    public double Center => _isNoisy ? Quantile(0.5) : _column.Mean ?? Quantile(0.5);

    /// <summary>A number's standard deviation, or what its quartiles suggest for it.</summary>
    public double Scale =>
        !_isNoisy && _column.StandardDeviation is { } deviation
            ? Math.Max(deviation, MinScale * (Edge(Fractions.Length) - Edge(0)))
            : (Quantile(0.75) - Quantile(0.25)) / NormalQuartileRange;

    /// <summary>Returns the piecewise-linear encoding of a number that was scaled with <see cref="Center"/> and <see cref="Scale"/>.</summary>
    public Ramps ToRamps()
    {
        var center = Center;
        var scale = Scale;

        // An exact knot is the end of its bin, so that a frequent value gets one ramp and not several.
        var inner = _isNoisy
            ? NoisyKnots.Select(Locate)
            : ExactKnots.Select(fraction => Math.Ceiling(Locate(fraction)));
        var isSpread =
            !_isNoisy
            && _column.Counts.Sum() >= MinSpreadRows
            && Fractions.Max() < MaxSpreadFraction
            && Fractions.Count(fraction => fraction > MinScale / Fractions.Length) > 2;
        return Ramps.Of(
            inner.Prepend(0).Append(Fractions.Length).Select(Scaled),
            fraction => Scaled(Locate(fraction)),
            isSpread
        );

        double Scaled(double bin) => (Edge(bin) - center) / scale;
    }

    private double Quantile(double fraction) => Edge(Locate(fraction));

    private double Edge(double bin) => MeasuredStatistics.EdgeOf(_column, bin);

    /// <summary>Returns a quantile in units of bins.</summary>
    private double Locate(double fraction)
    {
        foreach (var (bin, own) in Fractions.Index())
        {
            if (own > 0 && own >= fraction)
                return bin + (fraction / own);
            fraction -= own;
        }
        return Fractions.Length;
    }
}
