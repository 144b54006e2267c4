using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>Writes the embeddings of a batch's categories to some columns of the output.</summary>
internal sealed unsafe class CpuEmbedding(
    int feature,
    EmbeddingLayer layer,
    CpuParameter table,
    Activations output,
    int column
) : CpuLayer(output)
{
    public override bool NeedsGradient => table.NeedsGradient;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Forward(Batch batch)
    {
        var indices = MemoryMarshal.Cast<byte, long>(batch.Features[feature].bytes);
        var values = Output.Values(batch.Rows);
        var width = layer.Dimension;
        for (var row = 0; row < indices.Length; row++)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(
                (ulong)indices[row],
                (ulong)layer.Count,
                nameof(batch)
            );
            VectorMath.Copy(table.Values + (indices[row] * width), values[row] + column, width);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Backward(Batch batch)
    {
        var indices = MemoryMarshal.Cast<byte, long>(batch.Features[feature].bytes);
        var gradients = Output.Gradients(batch.Rows);
        var width = layer.Dimension;
        var sums = table.Gradient.Data;
        for (var row = 0; row < indices.Length; row++)
            VectorMath.Add(gradients[row] + column, sums + (indices[row] * width), width);
    }
}
