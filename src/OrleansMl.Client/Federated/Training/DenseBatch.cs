using System.Numerics.Tensors;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Client.Federated.Training;

/// <summary>The activations and gradients of a mini-batch. The buffers are reused between training steps.</summary>
internal sealed class DenseBatch
{
    private readonly DenseNetwork _network;
    private readonly float[] _scale;
    private readonly float[] _shift;
    private readonly float[]? _limit;
    private readonly float[] _exampleWeights;

    // Per-layer inputs, [examples, inputs]. The last entry holds the network's outputs.
    private readonly float[][] _values;

    // Per-layer pre-activations W·x + b, kept if the activation's derivative needs them.
    private readonly float[]?[] _sums;

    // Per-layer loss gradients with respect to W·x + b, [examples, outputs].
    private readonly float[][] _gradients;

    public DenseBatch(DenseNetwork network, int max)
    {
        _network = network;
        _scale = Spread(network.Scale, network.Inputs);
        _shift = Spread(network.Shift, network.Inputs);
        _limit = network.Limit is { } limit ? Spread(limit, network.Inputs) : null;
        _exampleWeights = new float[max];
        var layers = network.Layers;
        _values =
        [
            new float[max * network.Inputs],
            .. layers.Select(layer => new float[max * layer.Outputs]),
        ];
        _gradients = [.. layers.Select(layer => new float[max * layer.Outputs])];
        _sums =
        [
            .. layers.Select(layer =>
                ActivationFunctions.NeedsSum(layer.Activation)
                    ? new float[max * layer.Outputs]
                    : null
            ),
        ];
    }

    /// <summary>The number of examples.</summary>
    public int Count { get; private set; }

    /// <summary>An example's outputs, before softmax or sigmoid.</summary>
    public Span<float> OutputsOf(int example) => Row(_values[^1], example);

    /// <summary>The gradient of an example's loss with respect to its outputs.</summary>
    public Span<float> LossGradientOf(int example) => Row(_gradients[^1], example);

    /// <summary>The factor of an example's loss, which is below 1 if an input exceeds its limit.</summary>
    public float WeightOf(int example) => _exampleWeights[example];

    /// <summary>Loads examples.</summary>
    public void Load(ExampleSet examples, ReadOnlySpan<int> which)
    {
        Count = which.Length;
        for (var i = 0; i < which.Length; i++)
        {
            var inputs = _values[0].AsSpan(i * _network.Inputs, _network.Inputs);
            TensorPrimitives.MultiplyAdd(examples.InputsOf(which[i]), _scale, _shift, inputs);
            _exampleWeights[i] = Weigh(inputs);
        }
    }

    /// <summary>Computes a layer's outputs.</summary>
    public void Forward(int layer, ReadOnlySpan<float> weights, ReadOnlySpan<float> bias)
    {
        var inputs = _network.Layers[layer].Inputs;
        var outputs = _network.Layers[layer].Outputs;
        var into = _values[layer + 1].AsSpan(0, Count * outputs);
        DenseKernels.Multiply(
            _values[layer].AsSpan(0, Count * inputs),
            weights,
            length: inputs,
            into
        );
        for (var example = 0; example < Count && !bias.IsEmpty; example++)
        {
            var row = into.Slice(example * outputs, outputs);
            TensorPrimitives.Add(row, bias, row);
        }
        if (_sums[layer] is { } sums)
            into.CopyTo(sums);
        ActivationFunctions.Apply(_network.Layers[layer].Activation, into);
    }

    /// <summary>Backpropagates the pre-activation gradient of a layer to the previous layer.</summary>
    public void Backward(int layer, ReadOnlySpan<float> weights)
    {
        var inputs = _network.Layers[layer].Inputs;
        var outputs = _network.Layers[layer].Outputs;
        var into = _gradients[layer - 1].AsSpan(0, Count * inputs);
        into.Clear();
        DenseKernels.Accumulate(
            _gradients[layer].AsSpan(0, Count * outputs),
            rowStep: outputs,
            depthStep: 1,
            weights,
            length: inputs,
            into
        );
        ActivationFunctions.MultiplySlope(
            _network.Layers[layer - 1].Activation,
            _sums[layer - 1] is { } sums ? sums.AsSpan(0, into.Length) : [],
            _values[layer].AsSpan(0, into.Length),
            into
        );
    }

    /// <summary>Adds the scaled gradient to a layer's weights and bias. Overwrites the layer's <see cref="LossGradientOf"/>.</summary>
    public void Descend(int layer, float factor, Span<float> weights, Span<float> bias)
    {
        var inputs = _network.Layers[layer].Inputs;
        var outputs = _network.Layers[layer].Outputs;
        var gradients = _gradients[layer].AsSpan(0, Count * outputs);
        TensorPrimitives.Multiply(gradients, factor, gradients);
        DenseKernels.Accumulate(
            gradients,
            rowStep: 1,
            depthStep: outputs,
            _values[layer].AsSpan(0, Count * inputs),
            length: inputs,
            weights
        );
        for (var example = 0; example < Count && !bias.IsEmpty; example++)
            TensorPrimitives.Add(bias, gradients.Slice(example * outputs, outputs), bias);
    }

    /// <summary>Returns an example's weight as a training graph computes it. An ignored example is cleared, because it could overflow.</summary>
    private float Weigh(Span<float> inputs)
    {
        if (_limit is null)
            return 1;

        var distance = 1f;
        for (var i = 0; i < inputs.Length; i++)
        {
            if (_limit[i] > 0)
                distance = Math.Max(distance, Math.Abs(inputs[i]) / _limit[i]);
        }

        if (distance <= DeviceRange.MaxDistance)
            return 1 / (distance * distance);

        inputs.Clear();
        return 0;
    }

    private Span<float> Row(float[] values, int example)
    {
        var width = _network.Layers[^1].Outputs;
        return values.AsSpan(example * width, width);
    }

    private static float[] Spread(IReadOnlyList<double> values, int count) =>
        [.. Enumerable.Range(0, count).Select(i => (float)values[values.Count == 1 ? 0 : i])];
}
