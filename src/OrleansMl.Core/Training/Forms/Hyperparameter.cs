namespace OrleansMl.Core.Training.Forms;

/// <summary>A setting with which a model is trained.</summary>
/// <param name="Key">The path in the configuration, such as <c>trees.num_leaves</c>.</param>
/// <param name="Value">The value, as YAML.</param>
/// <param name="IsExplicit">Whether the configuration sets it; otherwise it is a default or was inferred from the data.</param>
public sealed record Hyperparameter(string Key, string Value, bool IsExplicit);
