namespace OrleansMl.Core.Training.Architectures.Layers;

/// <summary>y = xWᵀ + b over the last dimension.</summary>
/// <param name="Inputs">Width of x.</param>
/// <param name="Outputs">Width of y.</param>
public sealed record LinearLayer(int Inputs, int Outputs, bool Bias = true) : Layer;
