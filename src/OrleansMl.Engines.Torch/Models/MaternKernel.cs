using OrleansMl.Core.Training.Architectures.Layers;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>The kernel of <see cref="KernelLayer"/>.</summary>
internal static class MaternKernel
{
    /// <summary>Returns the Euclidean distances, rows × centers.</summary>
    public static torch.Tensor Distances(torch.Tensor rows, torch.Tensor centers)
    {
        using var scope = torch.NewDisposeScope();
        var lengths = rows.square().sum(1, keepdim: true) + centers.square().sum(1);
        return lengths
            .addmm_(rows, centers.t(), beta: 1, alpha: -2)
            .clamp_min_(KernelLayer.MinSquaredDistance)
            .sqrt_()
            .MoveToOuterDisposeScope();
    }

    /// <summary>Returns the similarities, rows × centers.</summary>
    public static torch.Tensor Of(torch.Tensor rows, torch.Tensor centers)
    {
        using var scope = torch.NewDisposeScope();
        var distances = Distances(rows, centers);
        return (distances + 1).mul_(distances.neg().exp_()).MoveToOuterDisposeScope();
    }
}
