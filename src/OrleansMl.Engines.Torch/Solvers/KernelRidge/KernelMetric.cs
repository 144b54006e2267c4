using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Solvers.KernelRidge;

/// <summary>
/// Learns the projection in which a kernel measures distances. Each iteration fits a kernel model and stretches the directions in
/// which its predictions change most: the average gradient outer product of Recursive Feature Machines (Radhakrishnan et al. 2024).
/// </summary>
internal static class KernelMetric
{
    /// <summary>The rows that the metric is learned from.</summary>
    public const int SampleRows = 1_000;

    /// <summary>How many pairs of a row and an output contribute a gradient, so that many classes cost no more than few.</summary>
    private const int Gradients = 4_000;

    /// <summary>The paper's exponent is 0.5. A smaller one discards weak directions more slowly, which suits small tables.</summary>
    private const double Exponent = 0.35;

    /// <summary>Keeps every direction in the distance. A model can be flat around each value of a category and still depend on it.</summary>
    private const double Floor = 0.003;

    /// <summary>Returns the projection, inputs × inputs.</summary>
    /// <param name="layer">The hyperparameters.</param>
    /// <param name="features">A sample of the rows.</param>
    /// <param name="targets">Their centered targets.</param>
    /// <param name="penalty">The ridge penalty.</param>
    /// <param name="heartbeat">Called between iterations.</param>
    public static torch.Tensor Fit(
        KernelLayer layer,
        torch.Tensor features,
        torch.Tensor targets,
        double penalty,
        Action heartbeat
    )
    {
        var projection = Rescale(torch.eye(layer.Inputs, dtype: features.dtype), features, layer);
        for (var i = 0; i < layer.MetricIterations; i++)
        {
            heartbeat();
            using var scope = torch.NewDisposeScope();
            var (variances, directions) = torch.linalg.eigh(
                GradientOuterProduct(features, projection, targets, penalty)
            );

            // A constant target has no gradients.
            if (!(variances.max().item<double>() > 0))
                break;

            var stretched = directions * (variances + (variances.mean() * Floor)).pow(Exponent);
            projection.copy_(Rescale(stretched, features, layer));
        }

        // The model stores 32-bit floats, and must be solved for the projection that it stores.
        return projection.@float().@double();
    }

    private static torch.Tensor GradientOuterProduct(
        torch.Tensor features,
        torch.Tensor projection,
        torch.Tensor targets,
        double penalty
    )
    {
        var projected = features.mm(projection);
        var distances = MaternKernel.Distances(projected, projected);
        var slopes = distances.neg().exp_();
        var gram = distances.add_(1).mul_(slopes);
        gram.diagonal().add_(penalty);
        var weights = targets.cholesky_solve(torch.linalg.cholesky(gram));

        var rows = features.shape[0];
        var outputs = targets.shape[1];
        var perOutput = Math.Clamp(Gradients / outputs, 1, rows);
        var sum = torch.zeros_like(projection);
        for (var output = 0L; output < outputs; output++)
        {
            using var scope = torch.NewDisposeScope();
            var chosen = (torch.arange(perOutput) * (rows / perOutput) + output).remainder(rows);
            var pulls = slopes.index_select(0, chosen).mul_(weights.select(1, output));
            var gradients =
                pulls.mm(projected)
                - (pulls.sum(1, keepdim: true) * projected.index_select(0, chosen));
            sum.addmm_(gradients.t(), gradients, beta: 1, alpha: 1);
        }
        return projection.mm(sum).mm(projection.t());
    }

    /// <summary>Scales a projection so that the root mean squared distance between rows is the inverse of the length scale.</summary>
    private static torch.Tensor Rescale(
        torch.Tensor projection,
        torch.Tensor features,
        KernelLayer layer
    )
    {
        var centered = (features - features.mean([0])).mm(projection);
        var distance = Math.Sqrt(2 * centered.square().sum().item<double>() / features.shape[0]);
        return distance > 0 ? projection / (distance * layer.LengthScale) : projection;
    }
}
