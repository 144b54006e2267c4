using System.Numerics.Tensors;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Incidents;

/// <summary>The distribution of one column in a block of rows.</summary>
/// <remarks>
/// The summary is a small sketch of the quantile function. In one dimension, the Wasserstein distance of two distributions is the mean absolute
/// difference of their quantile functions, so two sketches give it without the rows. The outer 5% on each side are trimmed, because single
/// outliers would dominate it.
/// </remarks>
[GenerateSerializer, Immutable]
[Alias("oml.BlockSummary")]
public sealed record BlockSummary
{
    private const int MinValues = 8;
    private const int Bands = 9;
    private const int LevelsPerBand = 5;
    private const double Tail = 0.05;

    /// <summary>The fraction of each category's code, or the mean of each of nine bands between the 5th and the 95th percentile.</summary>
    [Id(0)]
    public required IReadOnlyList<double> Shape { get; init; }

    [Id(1)]
    public int Distinct { get; init; }

    /// <summary>The fraction of the most frequent value.</summary>
    [Id(2)]
    public double TopFraction { get; init; }

    [Id(3)]
    public double ZeroFraction { get; init; }

    [Id(4)]
    public double Minimum { get; init; }

    [Id(5)]
    public double Maximum { get; init; }

    [Id(6)]
    public double Mean { get; init; }

    /// <summary>The mean logarithm of the magnitudes other than zero, in which a factor is a shift.</summary>
    [Id(7)]
    public double Level { get; init; }

    /// <summary>Summarizes sorted values, none of them missing; null if they are too few.</summary>
    internal static BlockSummary? Of(SampledColumn column, double[] sorted)
    {
        if (sorted.Length < MinValues)
            return null;

        var distinct = 0;
        var top = 0;
        for (var start = 0; start < sorted.Length; distinct++)
        {
            var end = OrderStatistics.CountAtMost(sorted, sorted[start]);
            top = Math.Max(top, end - start);
            start = end;
        }

        var magnitudes = Array.FindAll(sorted, value => value != 0);
        return new BlockSummary
        {
            Shape = column.IsCategory ? FractionsOf(column, sorted) : BandsOf(sorted),
            Distinct = distinct,
            TopFraction = (double)top / sorted.Length,
            ZeroFraction = 1 - ((double)magnitudes.Length / sorted.Length),
            Minimum = sorted[0],
            Maximum = sorted[^1],
            Mean = TensorPrimitives.Sum<double>(sorted) / sorted.Length,
            Level = magnitudes
                .Select(value => Math.Log(Math.Abs(value)))
                .DefaultIfEmpty()
                .Average(),
        };
    }

    /// <summary>Returns the values that are not missing, in ascending order.</summary>
    internal static double[] Sort(ReadOnlySpan<double> values)
    {
        var present = Array.FindAll(values.ToArray(), double.IsFinite);
        Array.Sort(present);
        return present;
    }

    /// <summary>Returns the total variation distance of categories, or the Wasserstein distance of numbers without their tails.</summary>
    internal double DistanceTo(BlockSummary other, SampledColumn column)
    {
        var sum = 0.0;
        for (var i = 0; i < Shape.Count; i++)
            sum += Math.Abs(Shape[i] - other.Shape[i]);
        return sum / (column.IsCategory ? 2 : Shape.Count);
    }

    private static double[] FractionsOf(SampledColumn column, double[] codes)
    {
        var fractions = new double[column.Respelled + 1];
        foreach (var code in codes)
            fractions[(int)code] += 1.0 / codes.Length;
        return fractions;
    }

    private static double[] BandsOf(double[] sorted)
    {
        const int Levels = Bands * LevelsPerBand;
        var bands = new double[Bands];
        for (var i = 0; i < Levels; i++)
        {
            var level = Tail + ((1 - (2 * Tail)) * i / (Levels - 1));
            bands[i / LevelsPerBand] +=
                sorted[(int)Math.Round(level * (sorted.Length - 1))] / LevelsPerBand;
        }
        return bands;
    }
}
