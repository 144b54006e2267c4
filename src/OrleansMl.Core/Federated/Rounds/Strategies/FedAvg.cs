namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary>
/// <c>w += ηΔ</c>, Δ the mean of the updates by their examples (McMahan et al. 2017, Algorithm 1, where η = 1). FedProx
/// (Li et al. 2020, Algorithm 2) does the same on the server; its term is in the devices' work.
/// </summary>
/// <param name="learningRate">η.</param>
/// <param name="mostExamples">An update weighs at most as much as one of so many.</param>
/// <param name="name"><c>fedavg</c> or <c>fedprox</c>.</param>
public sealed class FedAvg(double learningRate, int mostExamples, string name = FedAvg.Type)
    : MeanStrategy(mostExamples)
{
    /// <summary>Its name in a configuration.</summary>
    public const string Type = "fedavg";

    /// <summary>FedProx's name in a configuration.</summary>
    public const string ProximalType = "fedprox";

    /// <inheritdoc/>
    public override string Name => name;

    /// <inheritdoc/>
    public override void Apply(in StrategyWindow window) =>
        Step(window.Weights, window.Delta, learningRate);

    /// <summary><c>w += rate · Δ</c>, rounded once more to 32 bits.</summary>
    internal static void Step(Span<float> weights, ReadOnlySpan<double> delta, double rate)
    {
        for (var i = 0; i < weights.Length; i++)
            weights[i] = (float)(weights[i] + (rate * delta[i]));
    }
}
