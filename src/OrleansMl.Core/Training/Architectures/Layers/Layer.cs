using System.Text.Json.Serialization;

namespace OrleansMl.Core.Training.Architectures.Layers;

/// <summary>
/// One step of a network. A list of layers is the single architecture specification: Engines.Torch builds the module
/// from it and its exporter builds the ONNX graph from it, so the two can't drift apart.
/// </summary>
[JsonDerivedType(typeof(ActivationLayer), "activation")]
[JsonDerivedType(typeof(BatchNorm1dLayer), "batch_norm_1d")]
[JsonDerivedType(typeof(BatchNorm2dLayer), "batch_norm_2d")]
[JsonDerivedType(typeof(Conv2dLayer), "conv_2d")]
[JsonDerivedType(typeof(DropoutLayer), "dropout")]
[JsonDerivedType(typeof(EmbeddingLayer), "embedding")]
[JsonDerivedType(typeof(FlattenLayer), "flatten")]
[JsonDerivedType(typeof(GlobalAveragePool2dLayer), "global_average_pool_2d")]
[JsonDerivedType(typeof(KernelLayer), "kernel")]
[JsonDerivedType(typeof(LayerNormLayer), "layer_norm")]
[JsonDerivedType(typeof(LinearLayer), "linear")]
[JsonDerivedType(typeof(MaxPool2dLayer), "max_pool_2d")]
[JsonDerivedType(typeof(OneHotLayer), "one_hot")]
[JsonDerivedType(typeof(ResidualLayer), "residual")]
public abstract record Layer
{
    private protected Layer() { }
}
