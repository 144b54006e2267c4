using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>Copies a batch's numbers or pixels to some columns of the output.</summary>
internal sealed unsafe class CpuDenseInput(int feature, int width, Activations output, int column)
    : CpuLayer(output)
{
    public override bool NeedsGradient => false;

    public override void Forward(Batch batch) =>
        new Matrix(FloatBuffer.Of(batch.Features[feature]).Data, batch.Rows, width).CopyTo(
            Output.Values(batch.Rows).Data + column,
            Output.Size
        );

    public override void Backward(Batch batch) { }
}
