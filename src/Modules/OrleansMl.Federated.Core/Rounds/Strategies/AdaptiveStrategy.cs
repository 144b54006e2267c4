using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Strategies;

/// <summary><c>m ← β₁m + (1 − β₁)Δ; v ← …; w += ηm/(√v + τ)</c> (Reddi et al. 2021, Algorithm 2). The three optimizers differ in how they update v.</summary>
/// <param name="maxExamples">The cap on an update's weight, in examples.</param>
public abstract class AdaptiveStrategy(AdaptiveRates rates, int maxExamples)
    : MeanStrategy(maxExamples)
{
    /// <inheritdoc/>
    public override IReadOnlyList<StrategySlot> Slots { get; } =
    [new("momentum"), new("second", Start: rates.BiasCorrection ? 0 : rates.Tau * rates.Tau)];

    protected AdaptiveRates Rates { get; } = rates;

    /// <inheritdoc/>
    public sealed override void Apply(in StrategyWindow window)
    {
        var first = window.Slots[0];
        var second = window.Slots[1];
        UpdateSecond(second, window.Delta);
        var rate = Rate(window.Totals.Round);
        for (var i = 0; i < first.Length; i++)
        {
            first[i] = (Rates.Beta1 * first[i]) + ((1 - Rates.Beta1) * window.Delta[i]);
            window.Weights[i] = (float)(
                window.Weights[i] + (rate * first[i] / (Math.Sqrt(second[i]) + Rates.Tau))
            );
        }
    }

    /// <summary>Updates the second moment with a round's delta.</summary>
    protected abstract void UpdateSecond(Span<double> second, ReadOnlySpan<double> delta);

    private double Rate(int round) =>
        Rates.BiasCorrection
            ? Rates.LearningRate
                * Math.Sqrt(1 - Power(Rates.Beta2, round + 1))
                / (1 - Power(Rates.Beta1, round + 1))
            : Rates.LearningRate;

    /// <summary>Computes a power by multiplication only, since the system's power function rounds differently across machines.</summary>
    private static double Power(double value, int exponent)
    {
        var power = 1.0;
        for (; exponent > 0; exponent >>= 1, value *= value)
            if ((exponent & 1) == 1)
                power *= value;
        return power;
    }
}
