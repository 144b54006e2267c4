namespace OrleansMl.Core.Training.Architectures.Layers;

/// <summary>Index N → one-hot N×Count.</summary>
/// <param name="Count">Width; index 0 is an unknown or missing value.</param>
public sealed record OneHotLayer(int Count) : Layer;
