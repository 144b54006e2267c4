using OrleansMl.Engines.Torch.Datasets;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>Dropout. LibTorch draws the mask, so a seed gives the same masks as in LibTorch's own dropout.</summary>
/// <param name="probability">The fraction of values to zero.</param>
/// <param name="input">The features.</param>
/// <param name="mask">A tensor with the shape of the largest batch's input.</param>
/// <param name="generator">The generator, which is seeded for each step.</param>
/// <param name="output">The scaled features that were kept.</param>
internal sealed unsafe class CpuDropout(
    double probability,
    Activations input,
    torch.Tensor mask,
    torch.Generator generator,
    Activations output
) : CpuLayer(output)
{
    private readonly FloatBuffer _kept = FloatBuffer.Of(mask);
    private readonly float _scale = 1 / (float)(1 - probability);

    public override bool NeedsGradient => input.NeedsGradient;

    public override void Forward(Batch batch)
    {
        using (var rows = mask.narrow(0, 0, batch.Rows))
            rows.bernoulli_(1 - probability, generator);

        var values = Output.Values(batch.Rows);
        values.Fill(null);
        AddKept(input.Values(batch.Rows), values);
    }

    public override void Backward(Batch batch) =>
        AddKept(Output.Gradients(batch.Rows), input.Gradients(batch.Rows));

    private void AddKept(in Matrix source, in Matrix target) =>
        VectorMath.AddProduct(
            source.Data,
            _kept.Data,
            _scale,
            target.Data,
            source.Rows * input.Size
        );
}
