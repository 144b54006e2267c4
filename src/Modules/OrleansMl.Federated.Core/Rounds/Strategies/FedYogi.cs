namespace OrleansMl.Federated.Core.Rounds.Strategies;

/// <summary><c>v −= (1 − β₂)Δ² sign(v − Δ²)</c> (Reddi et al. 2021, Algorithm 2).</summary>
/// <param name="maxExamples">The cap on an update's weight, in examples.</param>
public sealed class FedYogi(AdaptiveRates rates, int maxExamples)
    : AdaptiveStrategy(rates, maxExamples)
{
    /// <summary>The strategy's name in a configuration.</summary>
    public const string Type = "fedyogi";

    /// <inheritdoc/>
    public override string Name => Type;

    /// <inheritdoc/>
    protected override void UpdateSecond(Span<double> second, ReadOnlySpan<double> delta)
    {
        for (var i = 0; i < second.Length; i++)
        {
            var square = delta[i] * delta[i];
            second[i] -= (1 - Rates.Beta2) * square * Math.Sign(second[i] - square);
        }
    }
}
