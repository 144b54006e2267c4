using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>Writes the one-hot encoding of a batch's categories to some columns of the output.</summary>
internal sealed unsafe class CpuOneHot(int feature, int count, Activations output, int column)
    : CpuLayer(output)
{
    public override bool NeedsGradient => false;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Forward(Batch batch)
    {
        var indices = MemoryMarshal.Cast<byte, long>(batch.Features[feature].bytes);
        var encoded = Output.Values(batch.Rows).Block(0, column, batch.Rows, count);
        encoded.Fill(null);
        for (var row = 0; row < indices.Length; row++)
            new Span<float>(encoded[row], count)[(int)indices[row]] = 1;
    }

    public override void Backward(Batch batch) { }
}
