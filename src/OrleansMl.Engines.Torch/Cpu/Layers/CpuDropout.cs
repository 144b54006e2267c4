using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>Dropout.</summary>
/// <param name="probability">The fraction of values to zero.</param>
/// <param name="input">The features.</param>
/// <param name="masks">The generator, which is seeded for each step.</param>
/// <param name="mask">Memory for one factor per input value.</param>
/// <param name="output">The scaled features that were kept.</param>
internal sealed unsafe class CpuDropout(
    double probability,
    Activations input,
    DropoutMasks masks,
    float* mask,
    Activations output
) : CpuLayer(output)
{
    public override bool NeedsGradient => input.NeedsGradient;

    public override void Forward(Batch batch)
    {
        masks.Draw(1 - probability, mask, batch.Rows * input.Size);

        var values = Output.Values(batch.Rows);
        values.Buffer.Span.Clear();
        AddMasked(input.Values(batch.Rows), values);
    }

    public override void Backward(Batch batch) =>
        AddMasked(Output.Gradients(batch.Rows), input.Gradients(batch.Rows));

    private void AddMasked(in Matrix source, in Matrix target) =>
        VectorMath.AddProduct(source.Data, mask, target.Data, source.Rows * input.Size);
}
