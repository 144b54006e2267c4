using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Strategies;

/// <summary>
/// Normalizes each update by its step count, so that devices with more steps do not bias the model towards their own optimum: <c>w += τ Σ pₖ
/// Δₖ/aₖ</c>, with aₖ local steps of plain SGD, pₖ the fraction of examples and τ = Σ pₖaₖ (Wang et al. 2020, equation 7).
/// </summary>
/// <param name="learningRate">Multiplies the step; 1 in the paper.</param>
/// <param name="maxExamples">The cap on an update's weight, in examples.</param>
public sealed class FedNova(double learningRate, int maxExamples) : MeanStrategy(maxExamples)
{
    /// <summary>The strategy's name in a configuration.</summary>
    public const string Type = "fednova";

    /// <inheritdoc/>
    public override string Name => Type;

    /// <inheritdoc/>
    public override Contribution Weigh(UpdateMetadata metadata, int staleness)
    {
        var weight = Weight(metadata);
        return metadata.Steps >= 1
            ? new(weight / metadata.Steps, A: weight, B: weight * metadata.Steps)
            : throw new InvalidDataException(
                $"The update reports {metadata.Steps} training steps; {Type} expects at least 1."
            );
    }

    /// <inheritdoc/>
    public override double Factor(int set, RoundTotals totals)
    {
        ArgumentNullException.ThrowIfNull(totals);
        return totals.B / totals.A / totals.A;
    }

    /// <inheritdoc/>
    public override void Apply(in StrategyWindow window) =>
        FedAvg.Step(window.Weights, window.Delta, learningRate);
}
