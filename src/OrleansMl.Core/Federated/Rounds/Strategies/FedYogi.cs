namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary><c>v −= (1 − β₂)Δ² sign(v − Δ²)</c> (Reddi et al. 2021, Algorithm 2).</summary>
/// <param name="rates">Its numbers.</param>
/// <param name="mostExamples">An update weighs at most as much as one of so many.</param>
public sealed class FedYogi(AdaptiveRates rates, int mostExamples)
    : AdaptiveStrategy(rates, mostExamples)
{
    /// <summary>Its name in a configuration.</summary>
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
