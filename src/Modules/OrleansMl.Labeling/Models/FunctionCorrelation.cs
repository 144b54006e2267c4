namespace OrleansMl.Labeling.Models;

/// <summary>Two labeling functions that agree more often than the true class explains.</summary>
/// <param name="First">The index of one function.</param>
/// <param name="Second">The index of the other, which is greater.</param>
/// <param name="Correlation">0 for agreement by chance, 1 for identical votes.</param>
public sealed record FunctionCorrelation(int First, int Second, double Correlation);
