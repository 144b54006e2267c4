namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary>The numbers of an adaptive server optimizer, named as in its paper.</summary>
/// <param name="LearningRate">η.</param>
/// <param name="Beta1">β₁, the decay of the mean change.</param>
/// <param name="Beta2">β₂, the decay of its square.</param>
/// <param name="Tau">τ, the adaptivity: added to the root, and its square is where the second moment starts.</param>
/// <param name="BiasCorrection">
/// Whether the second moment starts at 0 and the rate is corrected for it, as a widespread framework does:
/// <c>η√(1 − β₂ʳ⁺¹)/(1 − β₁ʳ⁺¹)</c> in round r, from 1.
/// </param>
public sealed record AdaptiveRates(
    double LearningRate,
    double Beta1,
    double Beta2,
    double Tau,
    bool BiasCorrection = false
);
