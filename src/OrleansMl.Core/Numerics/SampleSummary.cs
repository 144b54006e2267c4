using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Numerics;

/// <summary>
/// The mergeable summary of a sample. It holds deviations from the mean instead of a sum of squares, which loses the variance to rounding
/// when the values are large compared with their spread.
/// </summary>
/// <param name="Count">The number of values.</param>
/// <param name="SquaredDeviations">The sum of their squared deviations from their mean.</param>
public readonly record struct SampleSummary(long Count, double Sum, double SquaredDeviations)
{
    public double Mean => Sum / Count;

    /// <summary>The unbiased variance; needs at least two values.</summary>
    public double Variance => SquaredDeviations / (Count - 1);

    /// <summary>Summarizes stored sums.</summary>
    /// <param name="count">The number of values.</param>
    /// <param name="sum">Their sum.</param>
    /// <param name="sumOfSquares">The sum of their squares, which is used only if the deviations are unknown.</param>
    /// <param name="squaredDeviations">The sum of their squared deviations; null if it was not recorded.</param>
    public static SampleSummary OfSums(
        long count,
        double sum,
        double sumOfSquares,
        double? squaredDeviations = null
    ) =>
        count == 0
            ? default
            : new(
                count,
                sum,
                squaredDeviations ?? Math.Max(0, sumOfSquares - (sum * (sum / count)))
            );

    /// <summary>Summarizes a version's outcomes.</summary>
    public static SampleSummary Of(OutcomeTally outcomes)
    {
        ArgumentNullException.ThrowIfNull(outcomes);
        return OfSums(
            outcomes.Count,
            outcomes.Sum,
            outcomes.SumOfSquares,
            outcomes.SquaredDeviations
        );
    }

    /// <summary>Summarizes values.</summary>
    public static SampleSummary Of(IEnumerable<double> values) =>
        values.Aggregate(default(SampleSummary), (summary, value) => summary.Add(value));

    /// <summary>Returns the summary with one more value.</summary>
    public SampleSummary Add(double value) => Merge(new SampleSummary(1, value, 0));

    /// <summary>Returns the summary with another value in the place of one of its own.</summary>
    public SampleSummary Replace(double old, double value)
    {
        var sum = Sum - old + value;
        return new(
            Count,
            sum,
            Math.Max(0, SquaredDeviations + ((value - old) * (value - (sum / Count) + old - Mean)))
        );
    }

    /// <summary>Returns the summary of both samples, by the pairwise update of Chan, Golub and LeVeque.</summary>
    public SampleSummary Merge(SampleSummary other)
    {
        if (Count == 0 || other.Count == 0)
            return Count == 0 ? other : this;

        var count = Count + other.Count;
        var distance = other.Mean - Mean;
        var between = distance * distance * ((double)Count * other.Count / count);
        return new(count, Sum + other.Sum, SquaredDeviations + other.SquaredDeviations + between);
    }
}
