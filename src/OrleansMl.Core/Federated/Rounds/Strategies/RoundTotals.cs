namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary>A round's updates in numbers.</summary>
/// <param name="Round">From 1.</param>
/// <param name="Updates">That count, at least 1.</param>
/// <param name="Population">Devices that could have been chosen; SCAFFOLD's N.</param>
/// <param name="A">The sum of <see cref="Contribution.A"/>.</param>
/// <param name="B">The sum of <see cref="Contribution.B"/>.</param>
public sealed record RoundTotals(int Round, int Updates, long Population, double A, double B);
