using OrleansMl.Contracts.Training.Diagnostics;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>Finds faults in the gradients, updates and activations of a network. They can be found while it still trains.</summary>
public static class NetworkChecks
{
    private const string Rate = "trainer.optimizer.learning_rate";

    /// <summary>Healthy ReLU layers often lose a third of their units, and wide ones more than half.</summary>
    private const double MaxDead = 0.7;

    private const double MaxSaturated = 0.7;
    private const double MaxGradientGrowth = 1_000;
    private const double MinGradientRatio = 1e-3;

    /// <summary>An update as large as the initial weights replaces them.</summary>
    private const double MaxUpdate = 1;

    /// <summary>A smaller update counts as too large only if the loss also rose.</summary>
    private const double LargeUpdate = 0.25;

    private const double MaxLossSpike = 20;

    /// <summary>Returns the findings, with causes before their symptoms.</summary>
    public static IReadOnlyList<TrainingFinding> Run(TrainingHistory history, TrainerConfig trainer)
    {
        ArgumentNullException.ThrowIfNull(history);
        ArgumentNullException.ThrowIfNull(trainer);
        if (history.Steps.Count == 0)
            return [];

        var exploding = FindExplodingGradients(history);
        var dead = FindDeadUnits(history);
        var saturated = FindSaturatedUnits(history);
        TrainingFinding?[] findings =
        [
            FindHighLearningRate(history, trainer, exploding is not null),
            exploding,
            dead,
            saturated,
            // Dead and saturated units pass no gradient, which needs no finding of its own.
            dead is null
            && saturated is null
            && exploding is null
                ? FindVanishingGradients(history)
                : null,
        ];
        return [.. findings.OfType<TrainingFinding>()];
    }

    private static TrainingFinding? FindHighLearningRate(
        TrainingHistory history,
        TrainerConfig trainer,
        bool hasExploded
    )
    {
        // Large updates inflate the weights, so later ratios to the current weights look harmless.
        var update = 0.0;
        var name = "";
        Dictionary<string, float> initial = [];
        foreach (var layer in history.Steps.SelectMany(step => step.Layers))
        {
            initial.TryAdd(layer.Layer, layer.WeightNorm);
            if (
                initial[layer.Layer] > 0
                && (double)layer.UpdateNorm / initial[layer.Layer] > update
            )
            {
                update = (double)layer.UpdateNorm / initial[layer.Layer];
                name = layer.Layer;
            }
        }

        var first = history.Steps[0].Loss;
        var hasSpiked = hasExploded || history.PeakLoss > MaxLossSpike * first;
        var hasRisen = history.Steps.Count > 2 && history.Steps[^1].Loss > first;
        var isLinear = initial.Count == 1;
        if (update < LargeUpdate || !(hasSpiked || hasRisen || (update >= MaxUpdate && !isLinear)))
            return null;

        var size =
            update < 1e6
                ? $"was {update:G3} times its initial weights"
                : "dwarfed its initial weights";
        var spike =
            history.PeakLoss > 2 * first
                ? $"; the loss rose from {first:G3} to {Describe(history.PeakLoss)}"
                : "";
        return new TrainingFinding
        {
            Code = TrainingFindingCodes.LearningRateTooHigh,
            Message =
                "The learning rate is too high: a single update is large enough to overwrite the learned weights.",
            Figure = $"one update of {name} {size}{spike}",
            Advice =
                $"Lower {Rate} (currently {trainer.Optimizer.LearningRate:G3}) by a factor of 10 to 100.",
        };
    }

    private static TrainingFinding? FindExplodingGradients(TrainingHistory history)
    {
        var first = GradientNorm(history.Steps[0]);
        var peak = history.Steps.MaxBy(GradientNorm)!;
        var hasOverflowed = history.PeakLoss >= float.MaxValue;
        if (!hasOverflowed && !(first > 0 && GradientNorm(peak) > MaxGradientGrowth * first))
            return null;

        return new TrainingFinding
        {
            Code = TrainingFindingCodes.ExplodingGradients,
            Message = "The gradients exploded.",
            Figure =
                $"gradient norm {Describe(first)} at step {history.Steps[0].Step:N0} and {Describe(GradientNorm(peak))} at step {peak.Step:N0}",
            Advice =
                $"Lower {Rate}, set trainer.gradient_clipping: {{ norm: 1 }}, and check that the inputs and the target are scaled.",
        };
    }

    private static TrainingFinding? FindVanishingGradients(TrainingHistory history)
    {
        // The gradient of an embedding table is sparse, so its norm is not comparable.
        var layers = LayerSummary
            .Of(history)
            .Where(layer => layer is { GradientNorm: not null, Type: not ModelGraph.Embedding })
            .ToList();
        if (layers.Count < 2)
            return null;

        var weakest = layers.MinBy(layer => layer.GradientNorm)!;
        var strongest = layers.Skip(layers.IndexOf(weakest)).MaxBy(layer => layer.GradientNorm)!;
        if (weakest.GradientNorm >= MinGradientRatio * strongest.GradientNorm)
            return null;

        return new TrainingFinding
        {
            Code = TrainingFindingCodes.VanishingGradients,
            Message = $"The gradients vanish before they reach layer {weakest.Name}.",
            Figure =
                $"median gradient norm {weakest.GradientNorm:G2} there and {strongest.GradientNorm:G2} at {strongest.Name}",
            Advice =
                "Use fewer layers, switch the activation to relu or gelu, or set 'normalization: layer'.",
        };
    }

    private static TrainingFinding? FindDeadUnits(TrainingHistory history)
    {
        if (
            history.GetLatestActivity().MaxBy(layer => layer.Dead) is not { Dead: >= MaxDead } worst
        )
            return null;

        return new TrainingFinding
        {
            Code = TrainingFindingCodes.DeadUnits,
            Message =
                $"Most units of layer {worst.Layer} are dead: no row activates them, so they cannot learn.",
            Figure = $"{worst.Dead * worst.Units:N0} of {worst.Units:N0} units",
            Advice =
                $"Lower {Rate} or the weight decay, scale the inputs, or set 'normalization: layer'.",
        };
    }

    private static TrainingFinding? FindSaturatedUnits(TrainingHistory history)
    {
        if (
            history.GetLatestActivity().MaxBy(layer => layer.Saturated)
            is not { Saturated: >= MaxSaturated } worst
        )
            return null;

        return new TrainingFinding
        {
            Code = TrainingFindingCodes.SaturatedUnits,
            Message =
                $"The units of layer {worst.Layer} are saturated, so they pass almost no gradient.",
            Figure = $"{100 * worst.Saturated:0}% of the activations are at a limit",
            Advice = $"Scale the inputs, lower {Rate}, or use the activation relu.",
        };
    }

    private static double GradientNorm(StepSample step) =>
        Math.Sqrt(step.Layers.Sum(layer => (double)layer.GradientNorm * layer.GradientNorm));

    private static string Describe(double value) => value >= 1e30 ? "infinity" : $"{value:G3}";
}
