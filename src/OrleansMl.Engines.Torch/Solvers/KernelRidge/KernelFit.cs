using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Solvers.KernelRidge;

/// <summary>A solved kernel ridge regression. Its tensors belong to the caller's dispose scope.</summary>
/// <remarks>
/// A prediction is a weighted sum of Matérn similarities to some training rows, the centers, in the metric of <see cref="KernelMetric"/>. If
/// every row is a center, the weights solve (K + λI)w = y by a Cholesky factorization. Otherwise the Nyström approximation restricts the model
/// to a sample of centers, and accumulates its normal equations in one pass over the rows. The same factorization gives each row's leverage,
/// and with it the leave-one-out score in closed form, so calibration needs no held-out rows.
/// </remarks>
/// <param name="Projection">Inputs × inputs.</param>
/// <param name="Centers">Projected rows; fewer than the layer's if the table has fewer rows.</param>
/// <param name="Weights">Centers × outputs, for the centered targets.</param>
/// <param name="Mean">The mean of each target.</param>
/// <param name="Targets">The targets of the calibration rows.</param>
/// <param name="LeaveOneOut">The centered score of each of those rows, as if the model had been solved without it.</param>
internal sealed record KernelFit(
    torch.Tensor Projection,
    torch.Tensor Centers,
    torch.Tensor Weights,
    torch.Tensor Mean,
    torch.Tensor Targets,
    torch.Tensor LeaveOneOut
)
{
    private const int ChunkRows = 1_024;

    /// <summary>Keeps the system solvable when rows repeat.</summary>
    private const double MinPenalty = 1e-6;

    /// <summary>Bounds the weights of nearly equal centers, which are stored as 32-bit floats.</summary>
    private const double Jitter = 1e-3;

    /// <summary>Solves exactly if every row is a center, and otherwise by the Nyström approximation, in one pass over the rows.</summary>
    public static KernelFit Solve(
        KernelLayer layer,
        KernelRows rows,
        int[] calibration,
        double penalty,
        Action heartbeat
    )
    {
        penalty = Math.Max(penalty, MinPenalty);
        var (features, targets) = rows.Sample(layer.Centers);
        var mean = targets.mean([0]);
        var centered = targets - mean;

        var (sample, sampleTargets) = rows.Sample(KernelMetric.SampleRows);
        var projection = KernelMetric.Fit(layer, sample, sampleTargets - mean, penalty, heartbeat);
        var centers = features.mm(projection).@float().@double();
        var gram = MaternKernel.Of(centers, centers);
        heartbeat();

        var (scored, labels) = rows.Read(calibration);
        var (weights, leaveOneOut) = rows.Count <= layer.Centers ? Exactly() : Approximately();
        return new KernelFit(projection, centers, weights, mean, labels, leaveOneOut);

        (torch.Tensor, torch.Tensor) Exactly()
        {
            gram.diagonal().add_(penalty);
            var factor = torch.linalg.cholesky(gram);
            var solution = centered.cholesky_solve(factor);
            var residuals = solution / factor.cholesky_inverse().diagonal().unsqueeze(1);
            return (solution, (centered - residuals).index_select(0, torch.tensor(calibration)));
        }

        (torch.Tensor, torch.Tensor) Approximately()
        {
            var normal = gram * penalty;
            normal.diagonal().add_((penalty * Jitter) + (1e-14 * rows.Count * layer.Centers));
            var moments = torch.zeros_like(centered);
            for (var start = 0; start < rows.Count; start += ChunkRows)
            {
                using var scope = torch.NewDisposeScope();
                var (x, y) = rows.Read([
                    .. Enumerable.Range(start, Math.Min(ChunkRows, rows.Count - start)),
                ]);
                var similarities = MaternKernel.Of(x.mm(projection), centers);
                AddLowerProduct(normal, similarities);
                moments.addmm_(similarities.t(), y - mean, beta: 1, alpha: 1);
                heartbeat();
            }

            var factor = torch.linalg.cholesky(normal);
            var solution = moments.cholesky_solve(factor);
            var ofScored = MaternKernel.Of(scored.mm(projection), centers);
            var leverages = torch
                .linalg.solve_triangular(factor, ofScored.t(), upper: false)
                .square()
                .sum(dim: 0)
                .clamp_max(1 - MinPenalty)
                .unsqueeze(1);
            return (
                solution,
                (ofScored.mm(solution) - (leverages * (labels - mean))) / (1 - leverages)
            );
        }
    }

    /// <summary>Adds xᵀx by blocks, on and below the diagonal. Cholesky reads no more, which saves over a third of the work.</summary>
    private static void AddLowerProduct(torch.Tensor sum, torch.Tensor x)
    {
        const int Blocks = 4;
        var size = x.shape[1];
        for (var block = 0; block < Blocks; block++)
        {
            var start = size * block / Blocks;
            var end = size * (block + 1) / Blocks;
            sum.narrow(0, start, end - start)
                .narrow(1, 0, end)
                .addmm_(
                    x.narrow(1, start, end - start).t(),
                    x.narrow(1, 0, end),
                    beta: 1,
                    alpha: 1
                );
        }
    }
}
