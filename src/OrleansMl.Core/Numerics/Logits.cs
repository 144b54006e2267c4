using System.Numerics;
using System.Numerics.Tensors;
using System.Runtime.CompilerServices;

namespace OrleansMl.Core.Numerics;

/// <summary>Converts logits to probabilities. The largest logit is subtracted first, so that no exponential overflows.</summary>
public static class Logits
{
    public static double Sigmoid(double logit) => 1 / (1 + Math.Exp(-logit));

    /// <summary>Replaces logits with their probabilities. The sum is sequential, so the result does not depend on the CPU's vector width.</summary>
    public static void Softmax(Span<double> values)
    {
        var largest = Max(values);
        var sum = 0.0;
        foreach (ref var value in values)
        {
            value = Math.Exp(value - largest);
            sum += value;
        }
        foreach (ref var value in values)
            value /= sum;
    }

    /// <summary>Computes the softmax with SIMD instructions, which round differently from <see cref="Softmax"/>. The spans may be the same.</summary>
    public static void VectorizedSoftmax<T>(ReadOnlySpan<T> logits, Span<T> probabilities)
        where T : IExponentialFunctions<T>, INumber<T>
    {
        TensorPrimitives.Subtract(logits, TensorPrimitives.Max(logits), probabilities);
        TensorPrimitives.Exp(probabilities, probabilities);
        TensorPrimitives.Divide(
            probabilities,
            TensorPrimitives.Sum<T>(probabilities),
            probabilities
        );
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static double LogSumExp(ReadOnlySpan<double> logits)
    {
        var largest = Max(logits);
        var sum = 0.0;
        foreach (var logit in logits)
            sum += Math.Exp(logit - largest);
        return largest + Math.Log(sum);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static double Max(ReadOnlySpan<double> values)
    {
        var largest = double.NegativeInfinity;
        foreach (var value in values)
            largest = Math.Max(largest, value);
        return largest;
    }
}
