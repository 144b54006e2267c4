using System.Diagnostics.CodeAnalysis;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Privacy;

/// <summary>Clips the gradients of a configured network's examples with one forward and one backward pass per batch.</summary>
[SuppressMessage(
    "Design",
    "CA1001",
    Justification = "The network only borrows the parameters of the trained model."
)]
internal sealed class GradientClipper : IGradientClipper
{
    private readonly List<(
        string Name,
        Layer Layer,
        torch.Tensor Input,
        torch.Tensor Probe
    )> _taps = [];
    private readonly Network _network;
    private readonly HeadLoss _loss;
    private readonly double _clipNorm;

    public GradientClipper(
        ModelPlan plan,
        NetworkParameters parameters,
        HeadLoss loss,
        double clipNorm
    )
    {
        _network = new Network(plan, parameters, wrap: Tap);
        _loss = loss;
        _clipNorm = clipNorm;
    }

    /// <inheritdoc/>
    public void Accumulate(Batch batch, int rows, IReadOnlyDictionary<string, torch.Tensor> sums)
    {
        using var scope = torch.NewDisposeScope();
        Backpropagate(batch);

        using var noGradient = torch.no_grad();
        var gradients = _taps
            .SelectMany(tap => LayerGradients.Of(tap.Name, tap.Layer, tap.Input, tap.Probe.grad!))
            .Where(gradient => sums.ContainsKey(gradient.Parameter))
            .ToList();
        if (gradients.Count == 0)
            return;

        var norms = torch
            .stack(gradients.Select(gradient => gradient.SquaredNorms))
            .sum(dim: 0)
            .sqrt();
        var weights = LayerGradients.Finite(norms.clamp_min(_clipNorm).reciprocal() * _clipNorm);
        weights.narrow(0, rows, batch.Rows - rows).zero_();
        foreach (var gradient in gradients)
        {
            var sum = sums[gradient.Parameter];
            sum.add_(gradient.Sum(weights).reshape(sum.shape));
        }
    }

    private void Backpropagate(Batch batch)
    {
        // Only the probes need gradients; the ordinary gradients of the parameters would be wasted work.
        var trained = _network
            .Parameters.Trained.Select(parameter => parameter.Tensor)
            .Where(tensor => tensor.requires_grad)
            .ToList();
        trained.ForEach(tensor => tensor.requires_grad = false);
        try
        {
            _taps.Clear();
            _loss.Of(_network.Forward(batch, training: true), batch).mul(batch.Rows).backward();
        }
        finally
        {
            trained.ForEach(tensor => tensor.requires_grad = true);
        }
    }

    /// <summary>Adds zeros to the output of a layer with parameters. Their gradient is the output's, even if an activation then overwrites it.</summary>
    private LayerStep Tap(string name, Layer layer, LayerStep step)
    {
        if (ParameterNames.OfLayers(name, [layer]).Count == 0)
            return step;

        return (x, training) =>
        {
            var output = step(x, training);
            var probe = torch.zeros_like(output, requires_grad: true);
            _taps.Add((name, layer, x.detach(), probe));
            return output + probe;
        };
    }
}
