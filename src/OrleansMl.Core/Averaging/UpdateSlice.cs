namespace OrleansMl.Core.Averaging;

/// <summary>An update, or a window of one, to add to a sum.</summary>
/// <param name="Values">Finite, which the caller has checked.</param>
/// <param name="Coefficient">The multiplier for the values.</param>
public readonly record struct UpdateSlice(ReadOnlyMemory<float> Values, double Coefficient);
