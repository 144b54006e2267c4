namespace OrleansMl.Core.Training.Architectures.Layers;

/// <summary>An element-wise activation.</summary>
public sealed record ActivationLayer(ActivationKind Kind) : Layer;
