using System.Runtime.CompilerServices;

namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>The distribution of a tensor's values, in bins of equal width.</summary>
/// <param name="Minimum">The smallest value.</param>
/// <param name="Maximum">The largest value.</param>
/// <param name="Sum">The sum of the values.</param>
/// <param name="Counts">The number of values per bin. For large tensors it is estimated from a sample.</param>
public sealed record Histogram(
    float Minimum,
    float Maximum,
    float Sum,
    float SumOfSquares,
    float[] Counts
)
{
    private const int Bins = 30;
    private const int MaxBinnedValues = 4_096;

    /// <summary>Summarizes values; null if there are none or one is not finite.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static Histogram? Of(ReadOnlySpan<float> values)
    {
        var (minimum, maximum, sum, squares) = VectorSums.Summarize(values);
        if (values.IsEmpty || !float.IsFinite(squares))
            return null;

        var scale = maximum > minimum ? Bins / ((double)maximum - minimum) : 0;

        // An even stride could visit the same few columns of a matrix.
        var stride = (values.Length / MaxBinnedValues) | 1;
        var counts = new float[Bins];
        for (var i = 0; i < values.Length; i += stride)
            counts[Math.Min(Bins - 1, (int)((values[i] - minimum) * scale))]++;

        var binned = (values.Length + stride - 1) / stride;
        for (var bin = 0; bin < Bins; bin++)
            counts[bin] *= (float)values.Length / binned;
        return new Histogram(minimum, maximum, sum, squares, counts);
    }
}
