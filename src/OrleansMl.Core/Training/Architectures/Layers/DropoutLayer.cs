namespace OrleansMl.Core.Training.Architectures.Layers;

/// <summary>Zeroes elements while training (Srivastava et al. 2014).</summary>
/// <param name="Probability">The drop probability, in [0, 1).</param>
public sealed record DropoutLayer(double Probability) : Layer;
