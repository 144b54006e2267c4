namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary>How much an update counts.</summary>
/// <param name="Coefficient">Multiplies the changes of the weights in the sum.</param>
/// <param name="Coefficient2">Multiplies those of the control; 0 where there are none.</param>
/// <param name="A">Summed exactly over the round into <see cref="RoundTotals.A"/>.</param>
/// <param name="B">Into <see cref="RoundTotals.B"/>.</param>
public readonly record struct Contribution(
    double Coefficient,
    double Coefficient2 = 0,
    double A = 0,
    double B = 0
);
