namespace OrleansMl.Core.Outcomes.Changes;

/// <summary>A label that the model no longer predicts. Its outcomes stay for reports, and for a rollback.</summary>
/// <param name="Label">The label's column.</param>
/// <param name="Version">A model version that predicts it.</param>
/// <param name="Dataset">The last version of the dataset of outcomes that had this label.</param>
public sealed record RetiredLabel(string Label, int Version, int Dataset);
