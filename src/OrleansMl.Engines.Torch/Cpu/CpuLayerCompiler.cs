using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Cpu.Layers;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>Builds the layers of a <see cref="CpuNetwork"/> from a plan, and owns their memory.</summary>
internal sealed unsafe class CpuLayerCompiler : IDisposable
{
    private readonly NetworkParameters _source;
    private readonly Dictionary<string, CpuParameter> _parameters;
    private readonly Workspace _workspace;
    private readonly MatrixMultiplier _multiplier;
    private readonly List<CpuLayer> _layers = [];
    private readonly int _maxRows;

    public CpuLayerCompiler(NetworkParameters parameters, int maxRows, long maxBytes)
    {
        _source = parameters;
        _maxRows = maxRows;
        _workspace = new Workspace(maxBytes);
        _multiplier = new MatrixMultiplier(_workspace);
        Masks = new DropoutMasks(_workspace);
        Parameters = [.. parameters.Trained.Select(array => new CpuParameter(array, _workspace))];
        _parameters = Parameters.ToDictionary(parameter => parameter.Source.Spec.Name);
    }

    /// <summary>The trained parameters, in their order.</summary>
    public IReadOnlyList<CpuParameter> Parameters { get; }

    /// <summary>The layers so far, in the order of the forward pass.</summary>
    public IReadOnlyList<CpuLayer> Layers => _layers;

    /// <summary>The generator of the dropout masks.</summary>
    public DropoutMasks Masks { get; }

    /// <summary>Whether the layers need more memory than allowed, and must not run.</summary>
    public bool IsTooLarge => _workspace.IsExhausted;

    /// <summary>The multiply-adds of one example's forward pass.</summary>
    public long MultiplyAdds { get; private set; }

    /// <summary>Returns whether every layer of a plan has a kernel.</summary>
    public static bool Supports(ModelPlan plan) =>
        plan
            .Inputs.SelectMany(input => input.Encoder)
            .Concat(plan.Combiner)
            .Concat(plan.Heads.SelectMany(head => head.Layers))
            .All(layer =>
                layer
                    is LinearLayer
                        or Conv2dLayer
                        or EmbeddingLayer
                        or OneHotLayer
                        or BatchNorm1dLayer
                        or LayerNormLayer
                        or ActivationLayer
                        or DropoutLayer
                        or FlattenLayer
                        or MaxPool2dLayer
            );

    /// <summary>Adds the encoders and returns their concatenated outputs.</summary>
    public Activations AddEncoders(ModelPlan plan)
    {
        var groups = InputGroup.Of(plan);
        if (groups.Count == 1)
            return AddEncoder(groups[0], 0);

        var joined = Allocate(plan.Inputs.Sum(input => input.Width));
        for (int i = 0, column = 0; i < groups.Count; i++)
        {
            // Most inputs of a table are encoded in one step, which needs no memory of its own.
            if (groups[i].Inputs[0].Encoder is [] or [EmbeddingLayer or OneHotLayer])
                AddInput(groups[i], i, joined, column);
            else
                _layers.Add(new CpuConcat(AddEncoder(groups[i], i), joined, column));
            column += groups[i].Inputs.Sum(input => input.Width);
        }
        return joined;
    }

    /// <summary>Adds a list of layers, from <paramref name="first"/> on, and returns the last one's output.</summary>
    public Activations Add(string list, IReadOnlyList<Layer> layers, Activations x, int first = 0)
    {
        for (var i = first; i < layers.Count && !IsTooLarge; i++)
        {
            var next = layers.ElementAtOrDefault(i + 1);
            if (Compile(ParameterNames.Layer(list, i), layers[i], next, x) is not { } layer)
                continue;

            // A convolution includes the pooling after it.
            if (layer is CpuConvolution && next is MaxPool2dLayer)
                i++;
            _layers.Add(layer);
            x = layer.Output;
        }
        return x;
    }

    public void Dispose() => _workspace.Dispose();

    private Activations AddEncoder(InputGroup group, int feature)
    {
        var input = group.Inputs[0];
        var (x, first) = input switch
        {
            { Transform: ImageTransform image } => (
                Allocate(image.Channels, image.Height, image.Width),
                0
            ),
            { Encoder: [EmbeddingLayer embedding, ..] } => (Allocate(embedding.Dimension), 1),
            { Encoder: [OneHotLayer oneHot, ..] } => (Allocate(oneHot.Count), 1),
            _ => (Allocate(group.DenseWidth), 0),
        };
        AddInput(group, feature, x, 0);
        return Add(ParameterNames.Encoder(input.Name), input.Encoder, x, first);
    }

    private void AddInput(InputGroup group, int feature, Activations output, int column)
    {
        var input = group.Inputs[0];
        var name = ParameterNames.Layer(ParameterNames.Encoder(input.Name), 0);
        _layers.Add(
            input switch
            {
                { Transform: ImageTransform } => new CpuDenseInput(feature, output.Size, output, 0),
                { Encoder: [EmbeddingLayer embedding, ..] } => new CpuEmbedding(
                    feature,
                    embedding,
                    Weight(name),
                    output,
                    column
                ),
                { Encoder: [OneHotLayer oneHot, ..] } => new CpuOneHot(
                    feature,
                    oneHot.Count,
                    output,
                    column
                ),
                _ => new CpuDenseInput(feature, group.DenseWidth, output, column),
            }
        );
    }

    /// <summary>Returns null for a layer that leaves the values as they are.</summary>
    private CpuLayer? Compile(string name, Layer layer, Layer? next, Activations x)
    {
        switch (layer)
        {
            case LinearLayer linear:
                // The kernels do not check addresses, so a plan that does not match its weights must stop here.
                ArgumentOutOfRangeException.ThrowIfNotEqual(x.Size, linear.Inputs, name);
                MultiplyAdds += Weight(name).Source.Spec.Elements;
                return new CpuLinear(
                    x,
                    Weight(name),
                    Bias(name),
                    _multiplier,
                    Allocate(linear.Outputs)
                );
            case Conv2dLayer conv:
                return Convolution(name, conv, x, next as MaxPool2dLayer);
            case MaxPool2dLayer pool:
                return MaxPool(pool, x);
            case FlattenLayer:
                return x.Channels == 1 || x.Channels == x.Size
                    ? null
                    : new CpuFlatten(x, Allocate(x.Size));
            case ActivationLayer { Kind: ActivationKind.Relu }:
                return new CpuRelu(x, AllocateLike(x));
            case ActivationLayer activation:
                return new CpuSmoothActivation(activation.Kind, x, Scratch(x), AllocateLike(x));
            case DropoutLayer { Probability: 0 }:
                return null;
            case DropoutLayer dropout:
                return new CpuDropout(dropout.Probability, x, Masks, Scratch(x), AllocateLike(x));
            case LayerNormLayer or BatchNorm1dLayer:
                ArgumentOutOfRangeException.ThrowIfNotEqual(
                    x.Size,
                    Weight(name).Source.Spec.Elements,
                    name
                );
                var running = layer is BatchNorm1dLayer ? RunningStatistics(name) : null;
                return new CpuNormalization(
                    x,
                    Weight(name),
                    Bias(name)!,
                    running,
                    AllocateLike(x),
                    AllocateLike(x)
                );
            default:
                throw new NotSupportedException(
                    $"Layer '{name}' has the type {layer.GetType().Name}, which is not supported."
                );
        }
    }

    private CpuConvolution Convolution(
        string name,
        Conv2dLayer conv,
        Activations x,
        MaxPool2dLayer? pool
    )
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(x.Channels, conv.InputChannels, name);
        var height = Positions(x.Height + (2 * conv.Padding), conv.KernelSize, conv.Stride);
        var width = Positions(x.Width + (2 * conv.Padding), conv.KernelSize, conv.Stride);
        MultiplyAdds += Weight(name).Source.Spec.Elements * height * width;

        var rows = pool is null
            ? _maxRows
            : CpuConvolution.GroupRows((long)conv.OutputChannels * height * width);
        var convolved = new Activations(_workspace, rows, conv.OutputChannels, height, width);
        var pooling = pool is null ? null : MaxPool(pool, convolved);
        return new(conv, x, Weight(name), Bias(name), _multiplier, _workspace, convolved, pooling);
    }

    private CpuMaxPool MaxPool(MaxPool2dLayer pool, Activations x)
    {
        var pooled = Allocate(
            x.Channels,
            Positions(x.Height, pool.KernelSize, pool.Stride),
            Positions(x.Width, pool.KernelSize, pool.Stride)
        );
        return new CpuMaxPool(pool, x, (int*)Scratch(pooled), pooled);
    }

    private Activations Allocate(int channels, int height = 1, int width = 1) =>
        new(_workspace, _maxRows, channels, height, width);

    private Activations AllocateLike(Activations x) => Allocate(x.Channels, x.Height, x.Width);

    private float* Scratch(Activations like) => _workspace.Allocate((long)_maxRows * like.Size);

    /// <summary>Returns how many positions a sliding window takes along one side of an image.</summary>
    private static int Positions(int side, int kernel, int stride) =>
        ((side - kernel) / stride) + 1;

    private CpuParameter Weight(string layer) =>
        _parameters[ParameterNames.Parameter(layer, ParameterNames.Weight)];

    private CpuParameter? Bias(string layer) =>
        _parameters.GetValueOrDefault(ParameterNames.Parameter(layer, ParameterNames.Bias));

    private (FloatBuffer, FloatBuffer)? RunningStatistics(string layer) =>
        (
            FloatBuffer.Of(_source[ParameterNames.Parameter(layer, ParameterNames.RunningMean)]),
            FloatBuffer.Of(_source[ParameterNames.Parameter(layer, ParameterNames.RunningVariance)])
        );
}
