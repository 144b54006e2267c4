using System.Diagnostics;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Federated.Core.Tables;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Core.Rounds.SecondOrder;

/// <summary>The strategy that trains an additive model from summed statistics (ADR 0053). It weighs updates without knowing the model, but needs it for a step.</summary>
public class Newton(int maxExamples) : MeanStrategy(maxExamples)
{
    /// <summary>The strategy's name in a configuration.</summary>
    public const string Type = "newton";

    /// <summary>No value of an update is larger, which is the range of a masked value.</summary>
    public const int ValueRange = 1_024;

    /// <summary>The limit of the memory. Once a pass over the devices takes this many rounds, their exact number has no effect.</summary>
    public const int MaxRememberedRounds = 50;

    /// <inheritdoc/>
    public override string Name => Type;

    /// <inheritdoc/>
    public override bool NeedsAllWeights => true;

    /// <summary>Returns what a job's devices send, or null if it has another strategy.</summary>
    public static NewtonVariant? VariantOf(FederatedSpec spec) =>
        spec switch
        {
            { Strategy.Type: not Type } => null,
            { Privacy: null } => NewtonVariant.Plain,
            _ => NewtonVariant.Private,
        };

    /// <summary>Creates the strategy that takes a job's steps.</summary>
    /// <param name="updates">The order of the tensors in the job's updates.</param>
    /// <param name="prior">What the job's start has learned, or null if only the job's examples count.</param>
    public static Newton For(
        FederatedSpec spec,
        ModelPlan plan,
        UpdateLayout updates,
        NewtonPrior? prior = null,
        AddedFeatures? added = null
    )
    {
        var layout = new NewtonLayout(plan, VariantOf(spec)!.Value);
        var places = new TensorPlaces(updates);
        return layout.Variant is NewtonVariant.Plain
            ? new NewtonStep(spec, layout, places, prior, added ?? AddedFeatures.None)
            : new PrivateStep(spec, layout, places);
    }

    /// <summary>
    /// Returns the standard deviation of one example's gain in log loss or RMSE between two sets of weights, or null without a curvature.
    /// </summary>
    /// <param name="memory">The strategy's slot after the round of <paramref name="totals"/>.</param>
    /// <param name="change">The difference of the weights, in the order of an update.</param>
    public virtual double? FindDistance(double[] memory, RoundTotals totals, double[] change) =>
        null;

    /// <inheritdoc/>
    public override void Apply(in StrategyWindow window) =>
        throw new UnreachableException("A step needs the job's model.");
}
