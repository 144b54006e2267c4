using System.Numerics;
using System.Runtime.CompilerServices;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>ReLU. NaN passes through, so that a diverged run is noticed by its loss.</summary>
internal sealed unsafe class CpuRelu(Activations input, Activations output) : CpuLayer(output)
{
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
            Vector.AndNot(x, IsOff(x)).Store(target + i);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Backward(Batch batch)
    {
        var values = Output.Values(batch.Rows).Data;
        var source = Output.Gradients(batch.Rows).Data;
        var target = input.Gradients(batch.Rows).Data;
        var count = batch.Rows * input.Size;
        for (var i = 0; i < count; i += Vector<float>.Count)
        {
            var passed = Vector.AndNot(Vector.Load(source + i), IsOff(Vector.Load(values + i)));
            (Vector.Load(target + i) + passed).Store(target + i);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector<float> IsOff(Vector<float> x) =>
        Vector.LessThanOrEqual<float>(x, Vector<float>.Zero);
}
