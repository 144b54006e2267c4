using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using TorchSharp;
using static TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>The loss of a network: its heads' losses, weighted and summed.</summary>
internal sealed class HeadLoss : IDisposable
{
    private readonly IReadOnlyList<HeadPlan> _heads;
    private readonly IReadOnlyList<torch.Tensor?> _classWeights;
    private readonly IReadOnlyList<(torch.Tensor Classes, torch.Tensor Places)?> _occurring;

    /// <param name="occurring">Per head, the classes present in the rows, to which the loss is restricted; null if all are present.</param>
    public HeadLoss(
        IReadOnlyList<HeadPlan> heads,
        torch.Device device,
        IReadOnlyList<long[]?>? occurring = null
    )
    {
        _heads = heads;
        using var scope = torch.NewDisposeScope();
        _occurring =
        [
            .. heads.Select((head, i) => Places(head, occurring?.ElementAtOrDefault(i), device)),
        ];
        _classWeights =
        [
            .. heads.Select(head =>
                head is { Type: FeatureType.Category, ClassWeights.Count: > 0 }
                    ? torch.tensor(head.ClassWeights.ToArray()).to(device).DetachFromDisposeScope()
                    : null
            ),
        ];
    }

    public void Dispose()
    {
        foreach (var weights in _classWeights)
            weights?.Dispose();
        foreach (var (classes, places) in _occurring.OfType<(torch.Tensor, torch.Tensor)>())
        {
            classes.Dispose();
            places.Dispose();
        }
    }

    /// <summary>The mean over a batch's rows, a scalar.</summary>
    public torch.Tensor Of(IReadOnlyList<torch.Tensor> outputs, Batch batch)
    {
        torch.Tensor? total = null;
        for (var i = 0; i < _heads.Count; i++)
        {
            var loss = OfHead(i, outputs[i], batch);
            total = total is null ? loss : total + loss;
        }
        return total!;
    }

    /// <summary>Returns one head's share of the loss.</summary>
    public torch.Tensor OfHead(int index, torch.Tensor output, Batch batch)
    {
        var head = _heads[index];
        if (head.Objective is not null)
            return WeightedMean(output.select(1, 0).sum(), output.select(1, 1).sum().detach());

        var loss =
            head.Loss is LossKind.Contrastive
                ? ContrastiveLoss.Of(head, output)
                : Of(
                    index,
                    output,
                    batch.Targets[index],
                    batch.Probabilities.ElementAtOrDefault(index)
                );
        return head.Weight == 1 ? loss : loss.mul(head.Weight);
    }

    /// <summary>Returns what a head's mean loss was divided by: the batch's rows, or the sum of their class weights.</summary>
    public double WeightOf(int index, Batch batch)
    {
        if (_classWeights[index] is not { } weights)
            return batch.Rows;

        var byRow = batch.Probabilities.ElementAtOrDefault(index)?.mul(weights)
            ?? weights.index_select(0, batch.Targets[index]);
        return byRow.sum().item<float>();
    }

    private torch.Tensor Of(
        int index,
        torch.Tensor output,
        torch.Tensor target,
        torch.Tensor? probabilities
    )
    {
        var head = _heads[index];
        var weights = _classWeights[index];
        if (_occurring[index] is var (classes, places))
        {
            output = output.index_select(1, classes);
            target = places.index_select(0, target);
            weights = weights?.index_select(0, classes);
            probabilities = probabilities?.index_select(1, classes);
        }
        return head.Loss switch
        {
            LossKind.CrossEntropy when probabilities is not null => SoftCrossEntropy(
                head,
                output,
                probabilities,
                weights
            ),
            LossKind.BinaryCrossEntropy when probabilities is not null => SoftBinary(
                head,
                output.view(-1),
                probabilities
            ),
            LossKind.CrossEntropy when weights is not null => WeightedMean(
                cross_entropy(
                    output,
                    target,
                    weights,
                    reduction: torch.nn.Reduction.Sum,
                    label_smoothing: head.LabelSmoothing
                ),
                weights.index_select(0, target).sum()
            ),
            LossKind.CrossEntropy => cross_entropy(
                output,
                target,
                label_smoothing: head.LabelSmoothing
            ),
            LossKind.BinaryCrossEntropy => Binary(head, output.view(-1), target),
            LossKind.MeanSquared => mse_loss(output.view_as(target), target),
            LossKind.MeanAbsolute => l1_loss(output.view_as(target), target),
            LossKind.Huber => huber_loss(output.view_as(target), target, head.HuberDelta),
            LossKind.Quantile => Quantile(target - output.view_as(target), head.Share!.Value),
            _ => throw new NotSupportedException($"The loss {head.Loss} is unknown."),
        };
    }

    /// <summary>The expected loss under the label's distribution, normalized by the weights as with hard labels.</summary>
    private static torch.Tensor SoftCrossEntropy(
        HeadPlan head,
        torch.Tensor output,
        torch.Tensor probabilities,
        torch.Tensor? weights
    )
    {
        var smoothed = probabilities
            .mul(1 - head.LabelSmoothing)
            .add(head.LabelSmoothing / output.shape[1]);
        var losses = log_softmax(output, 1).mul(smoothed).neg();
        return weights is null
            ? losses.sum() / probabilities.sum()
            : WeightedMean(losses.mul(weights).sum(), probabilities.mul(weights).sum());
    }

    /// <summary>A batch whose classes all have the weight 0 has no loss, instead of 0 divided by 0.</summary>
    private static torch.Tensor WeightedMean(torch.Tensor sum, torch.Tensor weight)
    {
        var hasWeight = weight.sign();
        return sum * hasWeight / (weight + (weight.ones_like() - hasWeight));
    }

    private static torch.Tensor SoftBinary(
        HeadPlan head,
        torch.Tensor output,
        torch.Tensor probabilities
    )
    {
        var (negative, positive) = head.ClassWeights is [var first, var second]
            ? (first, second)
            : (1f, 1f);
        var positives = probabilities.select(1, 1).mul(positive);
        var weight = probabilities.select(1, 0).mul(negative).add(positives);
        var target = positives
            .div(weight.clamp_min(1e-12))
            .mul(1 - head.LabelSmoothing)
            .add(head.LabelSmoothing / 2);
        return binary_cross_entropy_with_logits(output, target, weight);
    }

    /// <summary>Returns the present classes and each class's index among them.</summary>
    private static (torch.Tensor, torch.Tensor)? Places(
        HeadPlan head,
        long[]? occurring,
        torch.Device device
    )
    {
        if (occurring is null)
            return null;
        var places = new long[head.Classes.Count];
        for (var i = 0; i < occurring.Length; i++)
            places[occurring[i]] = i;
        return (
            torch.tensor(occurring).to(device).DetachFromDisposeScope(),
            torch.tensor(places).to(device).DetachFromDisposeScope()
        );
    }

    /// <summary>Computes the pinball loss: underprediction is weighted by q, overprediction by 1 − q.</summary>
    private static torch.Tensor Quantile(torch.Tensor error, float share) =>
        torch.maximum(error * share, error * (share - 1)).mean();

    private static torch.Tensor Binary(HeadPlan head, torch.Tensor output, torch.Tensor target)
    {
        // Weight by the true class: label smoothing changes the target, not the row's weight.
        var weight = head.ClassWeights is [var negative, var positive]
            ? target.mul(positive - negative).add(negative)
            : null;
        var smoothed =
            head.LabelSmoothing == 0
                ? target
                : target.mul(1 - head.LabelSmoothing).add(head.LabelSmoothing / 2);
        return binary_cross_entropy_with_logits(output, smoothed, weight);
    }
}
