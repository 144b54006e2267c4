namespace OrleansMl.Core.Training.Architectures.Layers;

/// <summary>Batch normalization over the features of N×F; ε 1e-5, momentum 0.1.</summary>
public sealed record BatchNorm1dLayer(int Features) : Layer;
