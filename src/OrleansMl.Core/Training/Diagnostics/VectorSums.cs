using System.Numerics;
using System.Runtime.CompilerServices;

namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>
/// The loops of the diagnostics. They run too rarely for tiered compilation to optimize them, which makes <c>TensorPrimitives</c>
/// many times slower here.
/// </summary>
public static class VectorSums
{
    /// <summary>Returns the extremes and sums of some values. The sum of squares is not finite if any value is not.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static (float Minimum, float Maximum, float Sum, float SumOfSquares) Summarize(
        ReadOnlySpan<float> values
    )
    {
        var lows = new Vector<float>(float.MaxValue);
        var highs = new Vector<float>(float.MinValue);
        var sums = Vector<float>.Zero;
        var squares = Vector<float>.Zero;
        var i = 0;
        for (; i <= values.Length - Vector<float>.Count; i += Vector<float>.Count)
        {
            var next = new Vector<float>(values[i..]);
            lows = Vector.MinNative(lows, next);
            highs = Vector.MaxNative(highs, next);
            sums = sums + next;
            squares = squares + (next * next);
        }

        var low = float.MaxValue;
        var high = float.MinValue;
        var sum = Vector.Sum(sums);
        var square = Vector.Sum(squares);
        for (var lane = 0; lane < Vector<float>.Count; lane++)
        {
            low = Math.Min(low, lows[lane]);
            high = Math.Max(high, highs[lane]);
        }
        foreach (var value in values[i..])
        {
            low = Math.Min(low, value);
            high = Math.Max(high, value);
            sum = sum + value;
            square = square + (value * value);
        }
        return (low, high, sum, square);
    }

    /// <summary>Returns the squared Euclidean distance of two vectors of equal length.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static float SquaredDistance(ReadOnlySpan<float> one, ReadOnlySpan<float> other)
    {
        var squares = Vector<float>.Zero;
        var i = 0;
        for (; i <= one.Length - Vector<float>.Count; i += Vector<float>.Count)
        {
            var difference = new Vector<float>(one[i..]) - new Vector<float>(other[i..]);
            squares += difference * difference;
        }

        var sum = Vector.Sum(squares);
        for (; i < one.Length; i++)
            sum += (one[i] - other[i]) * (one[i] - other[i]);
        return sum;
    }
}
