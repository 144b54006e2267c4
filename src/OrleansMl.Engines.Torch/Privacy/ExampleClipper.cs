using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Privacy;

/// <summary>
/// Clips gradients with one forward and backward pass per example. That holds for any model, also with tied weights, and no example
/// can affect another.
/// </summary>
internal sealed class ExampleClipper(TrainableModel model, HeadLoss loss, double clipNorm)
    : IGradientClipper
{
    /// <inheritdoc/>
    public void Accumulate(Batch batch, int rows, IReadOnlyDictionary<string, torch.Tensor> sums)
    {
        for (var row = 0; row < rows; row++)
        {
            using var scope = torch.NewDisposeScope();
            var example = batch.Slice(row, 1);
            using var recomputation = model.Recomputation.Open();
            loss.Of(model.Forward(example, training: true), example).backward();
            model.Recomputation.Backward();

            using var noGradient = torch.no_grad();
            List<(torch.Tensor Sum, torch.Tensor Gradient)> gradients = [];
            foreach (var (spec, tensor) in model.Parameters.Trained)
            {
                if (tensor.grad is { } gradient)
                    gradients.Add((sums[spec.Name], LayerGradients.Finite(gradient)));
                tensor.grad = null;
            }

            var norm = torch
                .cat([.. gradients.Select(each => each.Gradient.square().sum().view(1))], 0)
                .sum()
                .view(1)
                .sqrt();
            var weight = LayerGradients.Finite(norm.clamp_min(clipNorm).reciprocal() * clipNorm);
            foreach (var (sum, gradient) in gradients)
                sum.add_((gradient * weight).view(sum.shape));
        }
    }
}
