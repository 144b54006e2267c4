namespace OrleansMl.Core.Labeling.Models;

/// <summary>How to fit a label model.</summary>
/// <param name="Kind">The label model.</param>
/// <param name="Seed">Draws the folds, and the sample of a large dataset.</param>
public sealed record LabelModelOptions(LabelModelKind Kind = LabelModelKind.Auto, long Seed = 0);
