using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>Flattens images channel by channel, which is the order that the next layer's weights have. No other layer may read the input.</summary>
internal sealed unsafe class CpuFlatten(Activations input, Activations output) : CpuLayer(output)
{
    private readonly int _pixels = input.Height * input.Width;

    public override bool NeedsGradient => input.NeedsGradient;

    public override void Forward(Batch batch) =>
        TransposeEach(input.Values(batch.Rows), _pixels, Output.Values(batch.Rows));

    public override void Backward(Batch batch) =>
        TransposeEach(Output.Gradients(batch.Rows), input.Channels, input.Gradients(batch.Rows));

    private static void TransposeEach(in Matrix source, int rows, in Matrix target)
    {
        for (var i = 0; i < source.Rows; i++)
            new Matrix(source[i], rows, source.Columns / rows).Transposed.CopyTo(target[i], rows);
    }
}
