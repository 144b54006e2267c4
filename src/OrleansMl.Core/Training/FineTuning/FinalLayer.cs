using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>The dense layer that computes a graph's scores.</summary>
/// <param name="Features">The tensor that it reads.</param>
/// <param name="Weight">The initializer with its matrix.</param>
/// <param name="IsTransposed">Whether the matrix is stored as outputs × inputs.</param>
/// <param name="Bias">The initializer with its bias, or null.</param>
/// <param name="Inputs">The number of features.</param>
/// <param name="Outputs">The number of scores.</param>
public sealed record FinalLayer(
    string Features,
    string Weight,
    bool IsTransposed,
    string? Bias,
    int Inputs,
    int Outputs
)
{
    /// <summary>Returns the layer that computes a tensor, apart from changes of shape or type; null if something else does.</summary>
    public static FinalLayer? Find(GraphIndex index, string scores)
    {
        ArgumentNullException.ThrowIfNull(index);
        var node = Skip(index, scores);
        var bias = node is { OpType: "Gemm", Input: [_, _, var third] } ? third : null;
        if (node is { OpType: "Add", Input: [var left, var right] })
        {
            (bias, var product) = index.InitializerOf(left) is null ? (right, left) : (left, right);
            node = Skip(index, product) is { Input.Count: 2 } unbiased ? unbiased : null;
        }

        if (node is null || MatrixProducts.Of(index, node) is not var (weight, isTransposed))
            return null;

        var shape = index.InitializerOf(weight)!.Dims;
        var (inputs, outputs) = isTransposed ? (shape[1], shape[0]) : (shape[0], shape[1]);
        if (bias is not null && index.ProducerOf(bias) is { OpType: "Cast", Input: [var uncast] })
            bias = uncast;

        return bias is null || index.InitializerOf(bias)?.Elements() == outputs
            ? new FinalLayer(node.Input[0], weight, isTransposed, bias, (int)inputs, (int)outputs)
            : null;
    }

    /// <summary>
    /// Returns the parameters of the last layer before some scores. Unlike <see cref="Find"/>, it looks behind what follows that layer, such
    /// as a decoder's choice of the last token, pooling or a temperature.
    /// </summary>
    public static IEnumerable<string> ParametersBehind(GraphIndex index, string scores)
    {
        while (true)
        {
            if (Find(index, scores) is { } layer)
                return new[] { layer.Weight, layer.Bias }.OfType<string>();

            var node = Skip(index, scores);
            if (node?.OpType == "Conv")
                return node.Input.Skip(1);
            if (node is not { Input: [var source, ..] } || !FollowsLayer(index, node))
                return [];
            scores = source;
        }
    }

    /// <summary>
    /// Returns the logits behind a tensor that a softmax or sigmoid computes; any other tensor is its own result. A loss needs logits, and
    /// a second softmax would flatten the predictions.
    /// </summary>
    public static string LogitsOf(GraphIndex index, string tensor)
    {
        ArgumentNullException.ThrowIfNull(index);
        var node = Skip(index, tensor);

        // Two probabilities from one logit: 1 − p beside p.
        if (
            node is { OpType: "Concat", Input: [var first, var second] }
            && Skip(index, first)?.OpType == "Sub"
        )
            node = Skip(index, second);
        if (
            node is { OpType: "Exp", Input: [var exponent] }
            && Skip(index, exponent) is { OpType: "LogSoftmax" } logarithm
        )
            node = logarithm;

        // The cluster's own exports spell out the sigmoid as 1 / (1 + exp(−x)).
        if (
            node?.OpType == "Reciprocal"
            && Before(node) is { OpType: "Add" } sum
            && Before(sum) is { OpType: "Exp" } odds
            && Before(odds) is { OpType: "Neg" } negated
        )
            return negated.Input[0];

        return node is { OpType: "Softmax" or "LogSoftmax" or "Sigmoid", Input: [var logits] }
            ? logits
            : tensor;

        NodeProto? Before(NodeProto next) => index.ProducerOf(next.Input.FirstOrDefault(""));
    }

    /// <summary>Returns the matrix as outputs × inputs.</summary>
    public float[] ReadWeights(TrainableGraph graph)
    {
        var stored = Read(graph, Weight);
        return IsTransposed
            ? stored
            :
            [
                .. Enumerable
                    .Range(0, stored.Length)
                    .Select(i => stored[(i % Inputs * Outputs) + (i / Inputs)]),
            ];
    }

    /// <summary>Returns the bias, or zeros.</summary>
    public float[] ReadBias(TrainableGraph graph) =>
        Bias is null ? new float[Outputs] : Read(graph, Bias);

    private static bool FollowsLayer(GraphIndex index, NodeProto node) =>
        node.OpType switch
        {
            "Mul" or "Div" => node.Input.Skip(1).All(name => index.InitializerOf(name) is not null),
            "Gather" or "GatherElements" or "GatherND" or "Slice" or "Transpose" => true,
            "Resize" or "Upsample" => true,
            "ReduceMax" or "ReduceMean" or "ReduceSum" => true,
            "AveragePool" or "GlobalAveragePool" or "GlobalMaxPool" or "MaxPool" => true,
            "Exp" or "Relu" or "Sigmoid" or "Softplus" or "Tanh" => true,
            _ => false,
        };

    private static float[] Read(TrainableGraph graph, string initializer) =>
        graph.Model.ReadFloats(graph.Index.InitializerOf(initializer)!);

    private static NodeProto? Skip(GraphIndex index, string tensor)
    {
        var node = index.ProducerOf(tensor);
        while (
            node
                is {
                    OpType: "Identity"
                        or "Cast"
                        or "Reshape"
                        or "Flatten"
                        or "Squeeze"
                        or "Unsqueeze",
                    Input: [var source, ..]
                }
        )
            node = index.ProducerOf(source);
        return node;
    }
}
