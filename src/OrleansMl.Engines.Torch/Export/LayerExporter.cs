using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using static OrleansMl.Core.Graphs.GraphWriter;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>Writes layers as ONNX operators, the counterpart of the modules that train them.</summary>
internal sealed class LayerExporter(
    GraphWriter graph,
    Func<string, NamedParameter> parameters,
    bool withDropout = false
)
{
    /// <summary>Writes the layers in sequence. Their parameter names start with <paramref name="prefix"/>.</summary>
    public string Write(IReadOnlyList<Layer> layers, string x, string prefix)
    {
        for (var i = 0; i < layers.Count; i++)
            x = Write(layers[i], x, ParameterNames.Layer(prefix, i));
        return x;
    }

    private string Write(Layer layer, string x, string prefix) =>
        layer switch
        {
            LinearLayer linear => graph.Node(
                "Gemm",
                WithBias(x, prefix, linear.Bias),
                [Integer("transB", 1)]
            ),
            KernelLayer => Kernel(x, prefix),
            Conv2dLayer convolution => graph.Node(
                "Conv",
                WithBias(x, prefix, convolution.Bias),
                [
                    IntegerList("kernel_shape", convolution.KernelSize, convolution.KernelSize),
                    IntegerList("strides", convolution.Stride, convolution.Stride),
                    IntegerList("pads", Enumerable.Repeat((long)convolution.Padding, 4)),
                ]
            ),
            BatchNorm2dLayer or BatchNorm1dLayer => graph.Node(
                "BatchNormalization",
                [
                    x,
                    Parameter(prefix, ParameterNames.Weight),
                    Parameter(prefix, ParameterNames.Bias),
                    Parameter(prefix, ParameterNames.RunningMean),
                    Parameter(prefix, ParameterNames.RunningVariance),
                ],
                [Real("epsilon", 1e-5f)]
            ),
            LayerNormLayer => graph.Node(
                "LayerNormalization",
                [
                    x,
                    Parameter(prefix, ParameterNames.Weight),
                    Parameter(prefix, ParameterNames.Bias),
                ],
                [Integer("axis", -1), Real("epsilon", 1e-5f)]
            ),
            ActivationLayer activation => Write(activation.Kind, x),
            MaxPool2dLayer pool => graph.Node(
                "MaxPool",
                [x],
                [
                    IntegerList("kernel_shape", pool.KernelSize, pool.KernelSize),
                    IntegerList("strides", pool.Stride, pool.Stride),
                ]
            ),
            GlobalAveragePool2dLayer => Flatten(graph.Node("GlobalAveragePool", [x])),
            FlattenLayer => Flatten(x),
            DropoutLayer { Probability: > 0 and var ratio } when withDropout => graph.Node(
                "Dropout",
                [x, graph.Floats([], (float)ratio)]
            ),
            // Inference keeps every element; training scaled the kept ones up.
            DropoutLayer => x,
            ResidualLayer residual => graph.Node(
                "Add",
                [
                    Write(residual.Body, x, ParameterNames.Body(prefix)),
                    Write(residual.Shortcut, x, ParameterNames.Shortcut(prefix)),
                ]
            ),
            EmbeddingLayer => graph.Node(
                "Gather",
                [Parameter(prefix, ParameterNames.Weight), x],
                [Integer("axis", 0)]
            ),
            OneHotLayer oneHot => graph.Node(
                "OneHot",
                [x, graph.Integers(oneHot.Count), graph.Floats([2], 0, 1)],
                [Integer("axis", -1)]
            ),
            _ => throw new NotSupportedException(
                $"{layer.GetType().Name} cannot be exported to ONNX."
            ),
        };

    private string Write(ActivationKind kind, string x) =>
        kind switch
        {
            ActivationKind.Relu => graph.Node("Relu", [x]),
            ActivationKind.Tanh => graph.Node("Tanh", [x]),
            ActivationKind.Sigmoid => graph.Node("Sigmoid", [x]),
            ActivationKind.Silu => graph.Node("Mul", [x, graph.Node("Sigmoid", [x])]),
            ActivationKind.Gelu => Gelu(x),
            _ => throw new NotSupportedException(
                $"The activation function {kind} cannot be exported to ONNX."
            ),
        };

    /// <summary>Writes x · ½ · (1 + erf(x / √2)), since the Gelu operator requires opset 20.</summary>
    private string Gelu(string x)
    {
        var erf = graph.Node("Erf", [graph.Node("Mul", [x, graph.Floats([], 1 / MathF.Sqrt(2))])]);
        var twoPhi = graph.Node("Add", [erf, graph.Floats([], 1)]);
        return graph.Node("Mul", [graph.Node("Mul", [x, graph.Floats([], 0.5f)]), twoPhi]);
    }

    private string Kernel(string x, string prefix)
    {
        var rows = graph.Node("MatMul", [Widen(x), Wide(ParameterNames.Projection)]);
        var centers = Wide(ParameterNames.Centers);
        var lengths = graph.Node(
            "Add",
            [SquaredLengths(rows, keepsColumn: true), SquaredLengths(centers, keepsColumn: false)]
        );
        var squares = graph.Node(
            "Gemm",
            [rows, centers, lengths],
            [Real("alpha", -2), Integer("transB", 1)]
        );
        var distances = graph.Node(
            "Sqrt",
            [graph.Node("Max", [squares, graph.Double(KernelLayer.MinSquaredDistance)])]
        );

        var decay = graph.Node("Exp", [graph.Node("Neg", [distances])]);
        var similarities = graph.Node(
            "Mul",
            [graph.Node("Add", [distances, graph.Double(1)]), decay]
        );
        var scores = graph.Node(
            "Gemm",
            [similarities, Wide(ParameterNames.Weight)],
            [Integer("transB", 1)]
        );
        return graph.Cast(scores, TensorProto.Types.DataType.Float);

        string Wide(string name) => Widen(Parameter(prefix, name));

        string Widen(string value) => graph.Cast(value, TensorProto.Types.DataType.Double);

        string SquaredLengths(string matrix, bool keepsColumn) =>
            graph.Node(
                "ReduceSumSquare",
                [matrix],
                [IntegerList("axes", 1), Integer("keepdims", keepsColumn ? 1 : 0)]
            );
    }

    private string Flatten(string x) => graph.Node("Flatten", [x], [Integer("axis", 1)]);

    private List<string> WithBias(string x, string prefix, bool bias)
    {
        var inputs = new List<string> { x, Parameter(prefix, ParameterNames.Weight) };
        if (bias)
            inputs.Add(Parameter(prefix, ParameterNames.Bias));
        return inputs;
    }

    /// <summary>Writes one parameter of the layer <paramref name="prefix"/>.</summary>
    public string Parameter(string prefix, string name)
    {
        var parameter = parameters(ParameterNames.Parameter(prefix, name));
        return graph.Weights(parameter.Name, parameter.Shape, parameter.Values.Span);
    }
}
