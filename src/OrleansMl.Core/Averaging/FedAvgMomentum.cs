namespace OrleansMl.Core.Averaging;

/// <summary>
/// <c>v ← βv + Δ; w += ηv</c> (FedAvgM: Hsu, Qi and Brown 2019, section 4.3), or Nesterov's <c>w += η(βv + Δ)</c>, which distributed training
/// across slots uses (DiLoCo: Douillard et al. 2023).
/// </summary>
/// <param name="learningRate">η.</param>
/// <param name="momentum">β.</param>
/// <param name="maxExamples">The cap on an update's weight, in examples.</param>
/// <param name="nesterov">Whether to use Nesterov momentum.</param>
public sealed class FedAvgMomentum(
    double learningRate,
    double momentum,
    int maxExamples,
    bool nesterov = false
) : MeanStrategy(maxExamples)
{
    /// <summary>The strategy's name in a configuration.</summary>
    public const string Type = "fedavgm";

    /// <inheritdoc/>
    public override string Name => Type;

    /// <inheritdoc/>
    public override IReadOnlyList<StrategySlot> Slots { get; } = [new("momentum")];

    /// <inheritdoc/>
    public override void Apply(in StrategyWindow window)
    {
        var velocity = window.Slots[0];
        for (var i = 0; i < velocity.Length; i++)
            velocity[i] = (momentum * velocity[i]) + window.Delta[i];
        if (!nesterov)
        {
            FedAvg.Step(window.Weights, velocity, learningRate);
            return;
        }
        for (var i = 0; i < velocity.Length; i++)
            window.Weights[i] = (float)(
                window.Weights[i] + (learningRate * ((momentum * velocity[i]) + window.Delta[i]))
            );
    }
}
