namespace OrleansMl.Federated.Core.Rounds.Strategies;

/// <summary><c>v += Δ²</c>, without momentum (Reddi et al. 2021, Algorithm 2).</summary>
/// <param name="learningRate">η.</param>
/// <param name="tau">τ.</param>
/// <param name="maxExamples">The cap on an update's weight, in examples.</param>
public sealed class FedAdagrad(double learningRate, double tau, int maxExamples)
    : AdaptiveStrategy(new AdaptiveRates(learningRate, 0, 1, tau), maxExamples)
{
    /// <summary>The strategy's name in a configuration.</summary>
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
