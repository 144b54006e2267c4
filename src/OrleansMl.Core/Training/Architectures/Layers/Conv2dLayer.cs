namespace OrleansMl.Core.Training.Architectures.Layers;

/// <summary>A square two-dimensional convolution over N×C×H×W.</summary>
/// <param name="Padding">The zero padding on each side.</param>
public sealed record Conv2dLayer(
    int InputChannels,
    int OutputChannels,
    int KernelSize,
    int Stride,
    int Padding,
    bool Bias = true
) : Layer;
