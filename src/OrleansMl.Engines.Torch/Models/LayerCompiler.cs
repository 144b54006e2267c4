using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using TorchSharp;
using static TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>Compiles the layer specification, which the exporter also reads, to executable steps.</summary>
internal sealed class LayerCompiler(
    NetworkParameters parameters,
    ActivationObserver? activations = null,
    LayerWrapper? wrap = null
)
{
    /// <summary>The weight of a batch in the running statistics of batch normalization.</summary>
    public const double Momentum = 0.1;

    /// <summary>The constant that normalization layers add to the variance.</summary>
    public const double Epsilon = 1e-5;

    private static readonly long[] Spatial = [2, 3];

    /// <summary>A list of layers as one step.</summary>
    public LayerStep Compile(string list, IReadOnlyList<Layer> layers)
    {
        var steps = new List<LayerStep>();
        // Whether only the next layer reads the current value, so that an activation may run in place.
        var fresh = false;
        for (var i = 0; i < layers.Count; i++)
        {
            var name = ParameterNames.Layer(list, i);
            if (
                layers[i] is ActivationLayer { Kind: ActivationKind.Relu }
                && i + 1 < layers.Count
                && layers[i + 1] is MaxPool2dLayer pool
            )
            {
                // The maximum and ReLU commute, gradients included; pooling first leaves ReLU a quarter of the work.
                steps.Add(Compile(pool));
                steps.Add(Observe(name, ActivationKind.Relu, static (x, _) => x.relu_()));
                i++;
                continue;
            }
            var compiled = Compile(name, layers[i], fresh);
            steps.Add(wrap?.Invoke(name, layers[i], compiled) ?? compiled);
            fresh =
                layers[i]
                    is LinearLayer
                        or Conv2dLayer
                        or BatchNorm1dLayer
                        or BatchNorm2dLayer
                        or LayerNormLayer
                        or ResidualLayer
                        or MaxPool2dLayer;
        }
        var all = steps.ToArray();
        return (x, training) =>
        {
            foreach (var step in all)
                x = step(x, training);
            return x;
        };
    }

    private LayerStep Compile(string name, Layer layer, bool fresh)
    {
        switch (layer)
        {
            case LinearLayer:
                var (weight, bias) = Affine(name);
                return (x, _) => linear(x, weight, bias);
            case KernelLayer:
                return CompileKernel(name);
            case Conv2dLayer conv:
                var (kernel, shift) = Affine(name);
                long[] stride = [conv.Stride, conv.Stride];
                long[] padding = [conv.Padding, conv.Padding];
                // oneDNN's gradient for such a layer writes out of bounds on CPUs without AVX-512 (uxlfoundation/oneDNN#6035). With a 1×1
                // kernel, subsampling the input first is equivalent.
                if (conv is { InputChannels: < 8, KernelSize: 1, Stride: > 1, Padding: 0 })
                {
                    var every = torch.TensorIndex.Slice(step: conv.Stride);
                    return (x, _) =>
                        conv2d(x[torch.TensorIndex.Ellipsis, every, every], kernel, shift);
                }
                return (x, _) => conv2d(x, kernel, shift, stride, padding);
            case EmbeddingLayer:
                var table = parameters[ParameterNames.Parameter(name, ParameterNames.Weight)];
                return (x, _) => table.index_select(0, x);
            case OneHotLayer oneHot:
                return (x, _) => one_hot(x, oneHot.Count).to(torch.ScalarType.Float32);
            case BatchNorm1dLayer or BatchNorm2dLayer:
                var (scale, offset) = Affine(name);
                var mean = parameters[ParameterNames.Parameter(name, ParameterNames.RunningMean)];
                var variance = parameters[
                    ParameterNames.Parameter(name, ParameterNames.RunningVariance)
                ];
                // A frozen layer's running statistics are frozen too.
                return (x, training) =>
                    batch_norm(
                        x,
                        mean,
                        variance,
                        scale,
                        offset,
                        training && scale.requires_grad,
                        Momentum,
                        Epsilon
                    );
            case LayerNormLayer norm:
                var (gain, center) = Affine(name);
                long[] normalized = [norm.Features];
                return (x, _) => layer_norm(x, normalized, gain, center, Epsilon);
            case ActivationLayer activation:
                return Observe(name, activation.Kind, Compile(activation.Kind, fresh));
            case DropoutLayer drop:
                return (x, training) =>
                    training && drop.Probability > 0 ? dropout(x, drop.Probability, true) : x;
            case FlattenLayer:
                return static (x, _) => x.flatten(1);
            case MaxPool2dLayer pool:
                return Compile(pool);
            case GlobalAveragePool2dLayer:
                return static (x, _) => x.mean(Spatial);
            case ResidualLayer residual:
                var body = Compile(ParameterNames.Body(name), residual.Body);
                var shortcut = Compile(ParameterNames.Shortcut(name), residual.Shortcut);
                return (x, training) => body(x, training) + shortcut(x, training);
            default:
                throw new NotSupportedException(
                    $"The layer type {layer.GetType().Name} is not supported."
                );
        }
    }

    private LayerStep CompileKernel(string name)
    {
        var projection = parameters[ParameterNames.Parameter(name, ParameterNames.Projection)];
        var centers = parameters[ParameterNames.Parameter(name, ParameterNames.Centers)];
        var weight = parameters[ParameterNames.Parameter(name, ParameterNames.Weight)];
        return (x, _) =>
            linear(
                    MaternKernel.Of(x.@double().mm(projection.@double()), centers.@double()),
                    weight.@double()
                )
                .@float();
    }

    private LayerStep Observe(string name, ActivationKind kind, LayerStep activation)
    {
        if (activations is null)
            return activation;

        return (x, training) =>
        {
            var output = activation(x, training);
            activations(name, kind, output);
            return output;
        };
    }

    private static LayerStep Compile(MaxPool2dLayer pool) =>
        (x, _) => max_pool2d(x, pool.KernelSize, pool.Stride);

    private static LayerStep Compile(ActivationKind kind, bool fresh) =>
        kind switch
        {
            ActivationKind.Relu when fresh => static (x, _) => x.relu_(),
            ActivationKind.Relu => static (x, _) => x.relu(),
            ActivationKind.Gelu => static (x, _) => gelu(x),
            ActivationKind.Silu => static (x, _) => silu(x),
            ActivationKind.Tanh => static (x, _) => x.tanh(),
            ActivationKind.Sigmoid => static (x, _) => x.sigmoid(),
            _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "unknown activation"),
        };

    private (torch.Tensor Weight, torch.Tensor? Bias) Affine(string layer) =>
        (
            parameters[ParameterNames.Parameter(layer, ParameterNames.Weight)],
            parameters.Find(ParameterNames.Parameter(layer, ParameterNames.Bias))
        );
}
