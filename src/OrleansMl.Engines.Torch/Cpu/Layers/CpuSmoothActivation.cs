using System.Numerics;
using System.Runtime.CompilerServices;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>GELU, SiLU, tanh or the sigmoid.</summary>
/// <param name="kind">The function.</param>
/// <param name="slopes">Memory for the derivative at each argument, which the forward pass keeps.</param>
internal sealed unsafe class CpuSmoothActivation(
    ActivationKind kind,
    Activations input,
    float* slopes,
    Activations output
) : CpuLayer(output)
{
    /// <summary>Beyond this exponent the functions are constant to float precision, and subnormal numbers would slow the next layers.</summary>
    private const float MaxExponent = 30;

    public override bool NeedsGradient => input.NeedsGradient;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Forward(Batch batch)
    {
        var source = input.Values(batch.Rows).Data;
        var target = Output.Values(batch.Rows).Data;
        var count = batch.Rows * input.Size;
        for (var i = 0; i < count; i += Vector<float>.Count)
        {
            var x = Vector.Load(source + i);
            var (value, slope) = kind switch
            {
                ActivationKind.Gelu => Gelu(x),
                ActivationKind.Silu => Silu(x),
                ActivationKind.Tanh => Tanh(x),
                _ => Sigmoid(x),
            };
            value.Store(target + i);
            slope.Store(slopes + i);
        }
    }

    public override void Backward(Batch batch) =>
        VectorMath.AddProduct(
            Output.Gradients(batch.Rows).Data,
            slopes,
            input.Gradients(batch.Rows).Data,
            batch.Rows * input.Size
        );

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (Vector<float> Value, Vector<float> Slope) Sigmoid(Vector<float> x)
    {
        var value = Vector<float>.One / (Vector<float>.One + Exp(-x));
        return (value, value * (Vector<float>.One - value));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (Vector<float> Value, Vector<float> Slope) Tanh(Vector<float> x)
    {
        var (value, slope) = Sigmoid(x * 2);
        return ((value * 2) - Vector<float>.One, slope * 4);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (Vector<float> Value, Vector<float> Slope) Silu(Vector<float> x)
    {
        var (value, slope) = Sigmoid(x);
        return (x * value, value + (x * slope));
    }

    // The normal distribution's tail by Abramowitz and Stegun 26.2.17, with an error below 7.5e-8.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (Vector<float> Value, Vector<float> Slope) Gelu(Vector<float> x)
    {
        var density = Exp(x * x * -0.5f) * 0.39894228f;
        var t = Vector<float>.One / (Vector<float>.One + (Vector.Abs(x) * 0.2316419f));
        var series = (t * 1.330274429f) + Vector.Create(-1.821255978f);
        series = (series * t) + Vector.Create(1.781477937f);
        series = (series * t) + Vector.Create(-0.356563782f);
        series = (series * t) + Vector.Create(0.319381530f);

        var tail = density * series * t;
        var isNegative = Vector.LessThan(x, Vector<float>.Zero);
        var below = Vector.ConditionalSelect(isNegative, tail, Vector<float>.One - tail);
        return (x * below, below + (x * density));
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static Vector<float> Exp(Vector<float> x) =>
        Vector.Exp(Vector.Clamp(x, Vector.Create(-MaxExponent), Vector.Create(MaxExponent)));
}
