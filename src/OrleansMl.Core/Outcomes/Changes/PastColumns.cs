namespace OrleansMl.Core.Outcomes.Changes;

/// <summary>The columns of a model's versions up to one, which outlast the versions themselves.</summary>
/// <param name="Columns">The inputs, followed by the label.</param>
public sealed record PastColumns(int Through, IReadOnlyList<string> Columns);
