namespace OrleansMl.Core.Training.Configuration;

/// <summary>A configuration value chosen automatically from the data.</summary>
/// <param name="Path">The key's path, such as <c>trainer.epochs</c> or <c>input_features[2].encoder</c>.</param>
/// <param name="Value">The value as single-line YAML.</param>
public sealed record ChosenKey(string Path, string Value);
