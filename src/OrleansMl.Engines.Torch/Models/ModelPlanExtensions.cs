using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;

namespace OrleansMl.Engines.Torch.Models;

internal static class ModelPlanExtensions
{
    /// <summary>Checks whether the plan uses dropout and so draws random numbers in training.</summary>
    public static bool HasDropout(this ModelPlan plan) =>
        LayersOf(plan).Any(layer => layer is DropoutLayer { Probability: > 0 });

    /// <summary>Whether it has a nonlinear layer.</summary>
    public static bool HasActivation(this ModelPlan plan) =>
        LayersOf(plan).Any(layer => layer is ActivationLayer);

    private static IEnumerable<Layer> LayersOf(ModelPlan plan) =>
        plan
            .Inputs.SelectMany(input => input.Encoder)
            .Concat(plan.Combiner)
            .Concat(plan.Heads.SelectMany(head => head.Layers))
            .SelectMany(Flatten);

    private static IEnumerable<Layer> Flatten(Layer layer) =>
        layer is ResidualLayer residual
            ? residual.Body.Concat(residual.Shortcut).SelectMany(Flatten)
            : [layer];
}
