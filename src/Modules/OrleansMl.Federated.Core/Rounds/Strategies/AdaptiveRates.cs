namespace OrleansMl.Federated.Core.Rounds.Strategies;

/// <summary>The hyperparameters of an adaptive server optimizer, named as in its paper.</summary>
/// <param name="LearningRate">η.</param>
/// <param name="Beta1">β₁, the first moment's decay.</param>
/// <param name="Beta2">β₂, the second moment's decay.</param>
/// <param name="Tau">τ, the adaptivity. It is added to the square root, and τ² is the initial second moment.</param>
/// <param name="BiasCorrection">
/// Whether the second moment starts at 0 with a bias-corrected rate, as in a widely used framework: <c>η√(1 − β₂ʳ⁺¹)/(1 − β₁ʳ⁺¹)</c> in round
/// r, counted from 1.
/// </param>
public sealed record AdaptiveRates(
    double LearningRate,
    double Beta1,
    double Beta2,
    double Tau,
    bool BiasCorrection = false
);
