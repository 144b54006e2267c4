namespace OrleansMl.Core.Averaging;

/// <summary>
/// <c>w += ηΔ</c>, where Δ is the example-weighted mean of the updates (McMahan et al. 2017, Algorithm 1, with η = 1). FedProx (Li et al. 2020,
/// Algorithm 2) has the same server step; its proximal term applies on the devices.
/// </summary>
/// <param name="learningRate">η.</param>
/// <param name="maxExamples">The cap on an update's weight, in examples.</param>
/// <param name="name"><c>fedavg</c> or <c>fedprox</c>.</param>
public sealed class FedAvg(double learningRate, int maxExamples, string name = FedAvg.Type)
    : MeanStrategy(maxExamples)
{
    /// <summary>The strategy's name in a configuration.</summary>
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
