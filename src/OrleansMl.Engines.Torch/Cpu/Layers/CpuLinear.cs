using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>A fully connected layer.</summary>
internal sealed unsafe class CpuLinear(
    Activations input,
    CpuParameter weight,
    CpuParameter? bias,
    MatrixMultiplier multiplier,
    Activations output
) : CpuLayer(output)
{
    public override bool NeedsGradient =>
        input.NeedsGradient || weight.NeedsGradient || bias is { NeedsGradient: true };

    private Matrix Weights => new(weight.Values, Output.Size, input.Size);

    public override void Forward(Batch batch)
    {
        var offsets = bias is null ? null : bias.Values;
        multiplier.SetProduct(
            input.Values(batch.Rows),
            Weights.Transposed,
            offsets,
            Output.Values(batch.Rows)
        );
    }

    public override void Backward(Batch batch)
    {
        var gradients = Output.Gradients(batch.Rows);
        if (bias is { NeedsGradient: true })
            gradients.AddTo(bias.Gradient.Data, stride: 0);
        if (weight.NeedsGradient)
            multiplier.AddProduct(
                gradients.Transposed,
                input.Values(batch.Rows),
                new Matrix(weight.Gradient.Data, Output.Size, input.Size)
            );
        if (input.NeedsGradient)
            multiplier.AddProduct(gradients, Weights, input.Gradients(batch.Rows));
    }
}
