using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.WarmStart;

/// <summary>
/// Elastic weight consolidation (Kirkpatrick et al. 2017). Anchors each weight in proportion to its diagonal Fisher information, the mean
/// squared gradient on the old rows.
/// </summary>
internal sealed class Consolidation : IDisposable
{
    private readonly double _strength;
    private readonly List<(torch.Tensor Weights, torch.Tensor Anchor, torch.Tensor Need)> _held =
    [];

    /// <summary>Estimates the Fisher information at the current weights.</summary>
    public Consolidation(
        TrainableModel network,
        SplitTable rows,
        double strength,
        torch.Device device,
        ITrainingObserver observer
    )
    {
        _strength = strength;
        using var loss = new HeadLoss(
            network.Plan.Heads,
            device,
            PresentClasses.Of(network.Plan, rows)
        );
        using var assembler = new BatchAssembler(rows, network.Plan);
        var trained = network.Parameters.Trained;
        using (torch.no_grad())
        using (torch.NewDisposeScope())
        {
            foreach (var parameter in trained)
                _held.Add(
                    (
                        parameter.Tensor,
                        parameter.Tensor.detach().clone().DetachFromDisposeScope(),
                        parameter.Tensor.detach().zeros_like().DetachFromDisposeScope()
                    )
                );
        }
        for (var row = 0; row < rows.Rows; row++)
        {
            observer.Stop.ThrowIfCancellationRequested();
            observer.OnActivity();
            using var scope = torch.NewDisposeScope();
            var batch = assembler.Assemble([row]).To(device);
            loss.Of(network.Forward(batch, training: false), batch).backward();
            using var noGradient = torch.no_grad();
            foreach (var (weights, _, need) in _held)
            {
                if (weights.grad is not { } gradient)
                    continue;
                need.addcmul_(gradient, gradient, 1.0 / rows.Rows);
                weights.grad = null;
            }
        }
    }

    /// <summary>Computes the penalty for moving away from the anchor weights, to be added to the loss. Like the distillation cost, it is a one-element vector.</summary>
    public torch.Tensor Cost() =>
        _held
            .Select(held => held.Weights.sub(held.Anchor).square().mul(held.Need).sum())
            .Aggregate((sum, cost) => sum + cost)
            .view(1)
            .mul(_strength / 2);

    public void Dispose()
    {
        foreach (var (_, anchor, need) in _held)
        {
            anchor.Dispose();
            need.Dispose();
        }
    }
}
