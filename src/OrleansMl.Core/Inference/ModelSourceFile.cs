namespace OrleansMl.Core.Inference;

/// <summary>A file of a model being imported.</summary>
/// <param name="Name">The uploaded name, relative to the model's folder, such as <c>weights/layer-1.bin</c>.</param>
public sealed record ModelSourceFile(string Name, string Path);
