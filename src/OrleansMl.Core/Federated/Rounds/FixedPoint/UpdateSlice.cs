namespace OrleansMl.Core.Federated.Rounds.FixedPoint;

/// <summary>An update, or a window of one, to add to a sum.</summary>
/// <param name="Values">Finite; checked before by <see cref="UpdateStatistics"/>.</param>
/// <param name="Coefficient">The multiplier for the values.</param>
public readonly record struct UpdateSlice(ReadOnlyMemory<float> Values, double Coefficient);
