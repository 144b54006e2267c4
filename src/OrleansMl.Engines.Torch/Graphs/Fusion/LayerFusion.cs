using OrleansMl.Core.Graphs;
using OrleansMl.Engines.Torch.Graphs.Operators;
using static OrleansMl.Engines.Torch.Graphs.Fusion.FusionGraph;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs.Fusion;

/// <summary>Fusion rules for linear layers, and for layer normalization as it is exported before opset 17.</summary>
internal static class LayerFusion
{
    private const string NormalizationKind = "FusedLayerNormalization";

    /// <summary>Fuses a matrix product with the bias that is added to it.</summary>
    public static GraphNode? Linear(FusionGraph graph, GraphNode node)
    {
        foreach (var (product, bias) in Operands(node, "Add"))
        {
            if (
                graph.IsVector(bias)
                && graph.Inner(product) is { Kind: "MatMul", Inputs: [var x, var weight] } layer
            )
                return Replace(
                    node with
                    {
                        Source = layer.Source,
                    },
                    "FusedLinear",
                    [x, weight, bias],
                    MatrixOperators.Linear
                );
        }
        return null;
    }

    /// <summary>Fuses (x − mean(x)) / √(mean((x − mean(x))²) + ε) over one axis.</summary>
    public static GraphNode? Normalization(FusionGraph graph, GraphNode node)
    {
        if (
            node is not { Kind: "Div", Inputs: [var centered, var deviation] }
            || graph.Inner(deviation) is not { Kind: "Sqrt", Inputs: [var sum] }
            || Centering(graph, centered) is not var (x, axis)
        )
            return null;

        foreach (var (variance, constant) in Operands(graph.Inner(sum), "Add"))
        {
            if (
                graph.Number(constant) is { } epsilon
                && Mean(graph, graph.Inner(variance)) is var (squares, varianceAxis)
                && varianceAxis == axis
                && graph.Product(squares) is (1, [var first, var second])
                && first == second
                && Centering(graph, first) == (x, axis)
            )
                return Replace(node, NormalizationKind, [x], op =>
                    Normalize(op, axis, epsilon)
                ) with
                {
                    NormalizesLastAxis = axis == -1,
                };
        }
        return null;
    }

    /// <summary>Adds the scale and then the bias to a fused normalization.</summary>
    public static GraphNode? NormalizationWeights(FusionGraph graph, GraphNode node)
    {
        foreach (var (normalized, weight) in Operands(node, "Mul").Concat(Operands(node, "Add")))
        {
            if (
                graph.IsVector(weight)
                && graph.Inner(normalized) is { Kind: NormalizationKind } inner
                && inner.Inputs.Length == (node.Kind == "Mul" ? 1 : 2)
            )
                return inner with { Inputs = [.. inner.Inputs, weight], Outputs = node.Outputs };
        }
        return null;
    }

    private static Tensor Normalize(NodeCall op, long axis, double epsilon)
    {
        var x = op[0].Widened();
        var scale = op.Optional(1);
        var bias = op.Optional(2);
        var last = x.Axis(-1);
        if (x.Axis(axis) == last)
            return NormalizationOperators.Normalize(x, last, scale, bias, epsilon);

        var normalized = NormalizationOperators.Normalize(
            x.movedim([axis], [last]),
            last,
            scale: null,
            bias: null,
            epsilon
        );
        return NormalizationOperators.Transform(normalized.movedim([last], [axis]), scale, bias);
    }

    private static (string Input, long Axis)? Centering(FusionGraph graph, string name) =>
        graph.Producer(name) is { Kind: "Sub", Inputs: [var x, var mean] }
        && Mean(graph, graph.Producer(mean)) is { } found
        && found.Input == x
            ? found
            : null;

    private static (string Input, long Axis)? Mean(FusionGraph graph, GraphNode? node)
    {
        if (
            node is not { Kind: "ReduceMean", Inputs: [var x, .. var rest] }
            || node.Source.Integer("keepdims", 1) == 0
        )
            return null;

        var axes = rest is [var input]
            ? graph.Constant(input)?.ToIntegers()
            : node.Source.Find("axes")?.Ints.ToArray();
        return axes is [var axis] ? (x, axis) : null;
    }
}
