namespace OrleansMl.Core.Search.Probes;

/// <summary>A training example of active learning.</summary>
/// <param name="Row">Its position in the <see cref="RowFeatures"/>.</param>
/// <param name="Class">Its class, from 0.</param>
public readonly record struct LabeledRow(int Row, int Class);
