namespace OrleansMl.Labeling.Models;

/// <summary>How to fit a label model.</summary>
/// <param name="Kind">The label model.</param>
/// <param name="Seed">The random seed for assigning folds and for sampling a large dataset.</param>
public sealed record LabelModelOptions(LabelModelKind Kind = LabelModelKind.Auto, long Seed = 0);
