namespace OrleansMl.Core.Training.Architectures.Layers;

/// <summary>Layer normalization over the features of N×F; ε 1e-5 (Ba et al. 2016).</summary>
public sealed record LayerNormLayer(int Features) : Layer;
