namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary><c>v += Δ²</c>, without momentum (Reddi et al. 2021, Algorithm 2).</summary>
/// <param name="learningRate">η.</param>
/// <param name="tau">τ.</param>
/// <param name="mostExamples">An update weighs at most as much as one of so many.</param>
public sealed class FedAdagrad(double learningRate, double tau, int mostExamples)
    : AdaptiveStrategy(new AdaptiveRates(learningRate, 0, 1, tau), mostExamples)
{
    /// <summary>Its name in a configuration.</summary>
    public const string Type = "fedadagrad";

    /// <inheritdoc/>
    public override string Name => Type;

    /// <inheritdoc/>
    protected override void UpdateSecond(Span<double> second, ReadOnlySpan<double> delta)
    {
        for (var i = 0; i < second.Length; i++)
            second[i] += delta[i] * delta[i];
    }
}
