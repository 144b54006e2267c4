using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>
/// Fused optimizer steps that take one pass over memory where torch takes seven. .NET emulates 512-bit vectors on narrower hardware with
/// identical element-wise results, so the weights do not depend on the CPU.
/// </summary>
internal static class UpdateKernels
{
    private const int Lanes = 16;

    /// <summary>The moments of a dead unit decay until they are subnormal, and stay so. Below this size they become 0, which is far faster.</summary>
    private const float MinMoment = 1e-36f;

    /// <summary>Adam (Kingma and Ba 2015, algorithm 1), with decoupled decay when <paramref name="shrink"/> is below 1 (Loshchilov and Hutter 2019).</summary>
    /// <param name="weights">Updated in place.</param>
    /// <param name="gradient">The same length as the weights.</param>
    /// <param name="first">First moment, updated.</param>
    /// <param name="second">Second moment, updated.</param>
    /// <param name="penalty">Added to the gradient as penalty·weight.</param>
    /// <param name="shrink">The factor applied to the weights first.</param>
    /// <param name="scale">The factor applied to the gradient first.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Adam(
        Span<float> weights,
        ReadOnlySpan<float> gradient,
        Span<float> first,
        Span<float> second,
        AdamStep step,
        float penalty,
        float shrink,
        float scale
    )
    {
        CheckLengths(weights.Length, gradient.Length, first.Length, second.Length);
        ref var w = ref MemoryMarshal.GetReference(weights);
        ref var g = ref MemoryMarshal.GetReference(gradient);
        ref var m = ref MemoryMarshal.GetReference(first);
        ref var v = ref MemoryMarshal.GetReference(second);
        var i = 0;
        for (; i <= weights.Length - Lanes; i += Lanes)
        {
            var at = (nuint)i;
            var slope = Vector512.LoadUnsafe(ref g, at) * scale;
            if (penalty != 0)
                slope += Vector512.LoadUnsafe(ref w, at) * shrink * penalty;
            var mean = Vector512.LoadUnsafe(ref m, at);
            var square = Vector512.LoadUnsafe(ref v, at);

            // Most rows of an embedding table never get a gradient. Their moments then take no time and no physical memory.
            if ((slope | mean | square) == Vector512<float>.Zero)
            {
                if (shrink != 1)
                    (Vector512.LoadUnsafe(ref w, at) * shrink).StoreUnsafe(ref w, at);
                continue;
            }

            var weight = Vector512.LoadUnsafe(ref w, at) * shrink;
            mean = (mean * step.Beta1) + (slope * step.OneMinusBeta1);
            square = (square * step.Beta2) + (slope * slope * step.OneMinusBeta2);
            Flush(mean).StoreUnsafe(ref m, at);
            Flush(square).StoreUnsafe(ref v, at);
            var root =
                (Vector512.Sqrt(square) * step.InverseRootCorrection2)
                + Vector512.Create(step.Epsilon);
            (weight - (mean * step.CorrectedRate / root)).StoreUnsafe(ref w, at);
        }
        for (; i < weights.Length; i++)
        {
            var weight = weights[i] * shrink;
            var slope = (gradient[i] * scale) + (weight * penalty);
            first[i] = (first[i] * step.Beta1) + (slope * step.OneMinusBeta1);
            second[i] = (second[i] * step.Beta2) + (slope * slope * step.OneMinusBeta2);
            var root = (MathF.Sqrt(second[i]) * step.InverseRootCorrection2) + step.Epsilon;
            weights[i] = weight - (first[i] * step.CorrectedRate / root);
            first[i] = Flush(first[i]);
            second[i] = Flush(second[i]);
        }
    }

    /// <summary>Gradient descent.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Descend(
        Span<float> weights,
        ReadOnlySpan<float> gradient,
        float rate,
        float penalty
    )
    {
        CheckLengths(weights.Length, gradient.Length);
        ref var w = ref MemoryMarshal.GetReference(weights);
        ref var g = ref MemoryMarshal.GetReference(gradient);
        var i = 0;
        for (; i <= weights.Length - Lanes; i += Lanes)
        {
            var at = (nuint)i;
            var weight = Vector512.LoadUnsafe(ref w, at);
            var slope = Vector512.LoadUnsafe(ref g, at) + (weight * penalty);
            (weight - (slope * rate)).StoreUnsafe(ref w, at);
        }
        for (; i < weights.Length; i++)
            weights[i] -= (gradient[i] + (weights[i] * penalty)) * rate;
    }

    /// <summary>Gradient descent with classical or Nesterov momentum (Sutskever et al. 2013). The velocity starts as the first gradient.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void DescendWithMomentum(
        Span<float> weights,
        ReadOnlySpan<float> gradient,
        Span<float> velocity,
        float rate,
        float penalty,
        float momentum,
        bool nesterov
    )
    {
        CheckLengths(weights.Length, gradient.Length, velocity.Length);
        ref var w = ref MemoryMarshal.GetReference(weights);
        ref var g = ref MemoryMarshal.GetReference(gradient);
        ref var b = ref MemoryMarshal.GetReference(velocity);
        var i = 0;
        for (; i <= weights.Length - Lanes; i += Lanes)
        {
            var at = (nuint)i;
            var weight = Vector512.LoadUnsafe(ref w, at);
            var slope = Vector512.LoadUnsafe(ref g, at) + (weight * penalty);
            var speed = (Vector512.LoadUnsafe(ref b, at) * momentum) + slope;
            Flush(speed).StoreUnsafe(ref b, at);
            var move = nesterov ? slope + (speed * momentum) : speed;
            (weight - (move * rate)).StoreUnsafe(ref w, at);
        }
        for (; i < weights.Length; i++)
        {
            var slope = gradient[i] + (weights[i] * penalty);
            velocity[i] = (velocity[i] * momentum) + slope;
            weights[i] -= (nesterov ? slope + (velocity[i] * momentum) : velocity[i]) * rate;
            velocity[i] = Flush(velocity[i]);
        }
    }

    /// <summary>Computes Σ x² in double precision, in a CPU-independent order.</summary>
    public static double SumOfSquares(ReadOnlySpan<float> values)
    {
        ref var x = ref MemoryMarshal.GetReference(values);
        var low = Vector512<double>.Zero;
        var high = Vector512<double>.Zero;
        var i = 0;
        for (; i <= values.Length - Lanes; i += Lanes)
        {
            var (a, b) = Vector512.Widen(Vector512.LoadUnsafe(ref x, (nuint)i));
            low += a * a;
            high += b * b;
        }
        var sum = Vector512.Sum(low + high);
        for (; i < values.Length; i++)
            sum += (double)values[i] * values[i];
        return sum;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector512<float> Flush(Vector512<float> moments) =>
        Vector512.AndNot(
            moments,
            Vector512.LessThan(Vector512.Abs(moments), Vector512.Create(MinMoment))
        );

    private static float Flush(float moment) => MathF.Abs(moment) < MinMoment ? 0 : moment;

    private static void CheckLengths(int expected, params ReadOnlySpan<int> lengths)
    {
        foreach (var length in lengths)
        {
            if (length != expected)
                throw new ArgumentException(
                    $"Expected {expected} values (one per weight), got {length}.",
                    nameof(lengths)
                );
        }
    }
}
