namespace OrleansMl.Core.Averaging;

/// <summary>An update's aggregation weights.</summary>
/// <param name="Coefficient">The multiplier for the weight deltas.</param>
/// <param name="Coefficient2">The multiplier for the control variate deltas, or 0 if there are none.</param>
/// <param name="A">Summed exactly over the round into <see cref="RoundTotals.A"/>.</param>
/// <param name="B">Summed exactly over the round into <see cref="RoundTotals.B"/>.</param>
public readonly record struct Contribution(
    double Coefficient,
    double Coefficient2 = 0,
    double A = 0,
    double B = 0
);
