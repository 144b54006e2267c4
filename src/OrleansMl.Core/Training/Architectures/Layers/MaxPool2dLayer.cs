namespace OrleansMl.Core.Training.Architectures.Layers;

/// <summary>Maximum over square windows.</summary>
public sealed record MaxPool2dLayer(int KernelSize, int Stride) : Layer;
