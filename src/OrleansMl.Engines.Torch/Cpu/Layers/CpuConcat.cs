using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>Copies an encoder's output to its columns of the combiner's input.</summary>
internal sealed unsafe class CpuConcat(Activations input, Activations output, int column)
    : CpuLayer(output)
{
    public override bool NeedsGradient => input.NeedsGradient;

    public override void Forward(Batch batch) =>
        input.Values(batch.Rows).CopyTo(Output.Values(batch.Rows).Data + column, Output.Size);

    public override void Backward(Batch batch) =>
        Output
            .Gradients(batch.Rows)
            .Block(0, column, batch.Rows, input.Size)
            .AddTo(input.Gradients(batch.Rows).Data, input.Size);
}
