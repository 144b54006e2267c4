namespace OrleansMl.Federated.Core.Rounds.Strategies;

/// <summary><c>v ← β₂v + (1 − β₂)Δ²</c> (Reddi et al. 2021, Algorithm 2).</summary>
/// <param name="maxExamples">The cap on an update's weight, in examples.</param>
public sealed class FedAdam(AdaptiveRates rates, int maxExamples)
    : AdaptiveStrategy(rates, maxExamples)
{
    /// <summary>The strategy's name in a configuration.</summary>
    public const string Type = "fedadam";

    /// <inheritdoc/>
    public override string Name => Type;

    /// <inheritdoc/>
    protected override void UpdateSecond(Span<double> second, ReadOnlySpan<double> delta)
    {
        var beta = Rates.Beta2;
        for (var i = 0; i < second.Length; i++)
            second[i] = (beta * second[i]) + ((1 - beta) * (delta[i] * delta[i]));
    }
}
