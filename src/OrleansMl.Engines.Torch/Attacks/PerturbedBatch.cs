using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Attacks;

/// <summary>
/// A batch under an L∞ attack by projected gradient descent (Madry et al. 2018). Its tensors belong to the dispose scope in which it
/// was created; the original batch is never changed.
/// </summary>
internal sealed class PerturbedBatch
{
    private readonly Batch _origin;
    private readonly Part[] _parts;

    /// <summary>Starts at the original values.</summary>
    public PerturbedBatch(Batch origin, IReadOnlyList<GroupBounds> bounds)
        : this(origin, [.. bounds.Select(group => Begin(group, origin.Features[group.Group]))]) { }

    private PerturbedBatch(Batch origin, Part[] parts)
    {
        _origin = origin;
        _parts = parts;
    }

    /// <summary>Returns the step size as a fraction of ε. The steps can cross the allowed box, and a single step from the center is FGSM.</summary>
    public static double StepSize(int steps) => Math.Min(1.25, 2.5 / steps);

    /// <summary>Moves each value to a uniformly random point within its radius.</summary>
    public void Randomize(torch.Generator generator)
    {
        foreach (var part in _parts)
        {
            // Drawn on the CPU, so that a seed means the same on every device.
            var noise = torch.empty(part.Values.shape).uniform_(-1, 1, generator);
            part.Move(noise.to(part.Values.device), 1);
        }
    }

    /// <summary>Returns the batch with the current values, integers rounded.</summary>
    public Batch ToBatch()
    {
        var features = _origin.Features.ToArray();
        foreach (var part in _parts)
            features[part.Bounds.Group] = part.Rounded(features[part.Bounds.Group]);
        return _origin with { Features = features };
    }

    /// <summary>Takes one step up the loss, without computing gradients of the network's parameters.</summary>
    /// <param name="network">The network, which runs in inference mode.</param>
    /// <param name="loss">Computes a scalar from the network's outputs.</param>
    /// <param name="size">The step, as a fraction of ε.</param>
    /// <returns>The outputs before the step.</returns>
    public IReadOnlyList<torch.Tensor> Ascend(
        TrainableModel network,
        Func<IReadOnlyList<torch.Tensor>, torch.Tensor> loss,
        double size
    )
    {
        var batch = ToBatch();
        if (_parts.Length == 0)
            return network.Forward(batch, training: false);

        var inputs = Array.ConvertAll(_parts, part =>
            batch.Features[part.Bounds.Group].requires_grad_()
        );
        var outputs = network.Forward(batch, training: false);

        // autograd.grad aborts the process if the loss does not depend on an input, and an imported graph may ignore one.
        var total = inputs.Aggregate(loss(outputs), (sum, input) => sum + (input.sum() * 0));
        var gradients = torch.autograd.grad([total], inputs);
        foreach (var (part, gradient) in _parts.Zip(gradients))
            part.Move(gradient.sign(), size);
        return outputs;
    }

    /// <summary>Returns the attack on some of the rows, at their current values.</summary>
    public PerturbedBatch Take(long[] rows)
    {
        var index = torch.tensor(rows).to(_origin.Features[0].device);
        return new PerturbedBatch(
            new Batch(
                rows.Length,
                [.. _origin.Features.Select(Pick)],
                [.. _origin.Targets.Select(Pick)]
            ),
            Array.ConvertAll(_parts, part => new Part(
                part.Bounds,
                Pick(part.Values),
                Pick(part.Low),
                Pick(part.High)
            ))
        );

        torch.Tensor Pick(torch.Tensor tensor) => tensor.index_select(0, index);
    }

    /// <summary>The rows' targets.</summary>
    public IReadOnlyList<torch.Tensor> Targets => _origin.Targets;

    // A value that is already outside the valid range may stay where it is.
    private static Part Begin(GroupBounds bounds, torch.Tensor origin) =>
        new(
            bounds,
            origin.clone(),
            torch.maximum(origin - bounds.Radius, torch.minimum(origin, bounds.Minimum)),
            torch.minimum(origin + bounds.Radius, torch.maximum(origin, bounds.Maximum))
        );

    private sealed record Part(
        GroupBounds Bounds,
        torch.Tensor Values,
        torch.Tensor Low,
        torch.Tensor High
    )
    {
        public void Move(torch.Tensor direction, double size) =>
            Values.addcmul_(direction, Bounds.Radius, size).clamp_(Low, High);

        public torch.Tensor Rounded(torch.Tensor origin)
        {
            if (Bounds.Grid is not { } grid)
                return Values.detach();

            var rounded = origin + (((Values - origin) / grid).round() * grid);
            return torch.where(grid > 0, rounded.clamp(Low, High), Values);
        }
    }
}
