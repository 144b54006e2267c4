namespace OrleansMl.Core.Federated.Rounds.FixedPoint;

/// <summary>An update, or a window of it, on its way into a sum.</summary>
/// <param name="Values">Finite; checked before by <see cref="UpdateStatistics"/>.</param>
/// <param name="Coefficient">What they are multiplied by.</param>
public readonly record struct UpdateSlice(ReadOnlyMemory<float> Values, double Coefficient);
