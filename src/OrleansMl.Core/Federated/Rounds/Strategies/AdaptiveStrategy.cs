namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary>
/// <c>m ← β₁m + (1 − β₁)Δ; v ← …; w += ηm/(√v + τ)</c> (Reddi et al. 2021, Algorithm 2). What v becomes is where its three
/// optimizers differ.
/// </summary>
/// <param name="rates">Its numbers.</param>
/// <param name="mostExamples">An update weighs at most as much as one of so many.</param>
public abstract class AdaptiveStrategy(AdaptiveRates rates, int mostExamples)
    : MeanStrategy(mostExamples)
{
    /// <inheritdoc/>
    public override IReadOnlyList<StrategySlot> Slots { get; } =
    [new("momentum"), new("second", Start: rates.BiasCorrection ? 0 : rates.Tau * rates.Tau)];

    /// <summary>Its numbers.</summary>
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

    /// <summary>Takes a round's change into the second moment.</summary>
    protected abstract void UpdateSecond(Span<double> second, ReadOnlySpan<double> delta);

    private double Rate(int round) =>
        Rates.BiasCorrection
            ? Rates.LearningRate
                * Math.Sqrt(1 - Power(Rates.Beta2, round + 1))
                / (1 - Power(Rates.Beta1, round + 1))
            : Rates.LearningRate;

    /// <summary>By multiplications alone: the system's power function rounds differently from machine to machine.</summary>
    private static double Power(double value, int exponent)
    {
        var power = 1.0;
        for (; exponent > 0; exponent >>= 1, value *= value)
            if ((exponent & 1) == 1)
                power *= value;
        return power;
    }
}
