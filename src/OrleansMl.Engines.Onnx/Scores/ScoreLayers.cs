using OrleansMl.Core.Explanations.Scores;
using OrleansMl.Engines.Onnx.Models;

namespace OrleansMl.Engines.Onnx.Scores;

/// <summary>Finds the last tree ensembles and linear layers before an output. The caller verifies them against the model's predictions.</summary>
internal static class ScoreLayers
{
    /// <summary>Quantile outputs are sorted after their layers, so several layers can lead to one output.</summary>
    private const int MaxCandidates = 16;

    /// <summary>Returns each layer with the name of the tensor that it reads.</summary>
    /// <exception cref="InvalidDataException">The file is malformed.</exception>
    public static IEnumerable<(ScoreLayer Layer, string Input)> Find(
        ModelGraph graph,
        string output
    )
    {
        var path = graph.AncestorsOf(output, node => IsLayer(graph, node));
        var nodes = graph.Outline.Nodes.Where(node => path.Contains(node) && IsLayer(graph, node));
        foreach (var node in nodes.Take(MaxCandidates))
        {
            if (Read(graph, node) is { Width: > 0 } layer)
                yield return (AddConstants(graph, path, node, layer), node.Inputs[0]);
        }
    }

    private static bool IsLayer(ModelGraph graph, GraphNode node) =>
        node.Type switch
        {
            "TreeEnsemble" or "TreeEnsembleClassifier" or "TreeEnsembleRegressor" => true,
            "LinearClassifier" or "LinearRegressor" => true,
            "Gemm" or "MatMul" => node.Inputs.Count > 1 && graph.IsConstant(node.Inputs[1]),
            _ => false,
        };

    private static ScoreLayer? Read(ModelGraph graph, GraphNode node) =>
        node.Type switch
        {
            "LinearClassifier" or "LinearRegressor" => ReadLinear(new NodeAttributes(node)),
            "Gemm" or "MatMul" => ReadProduct(graph, node),
            _ => TreeEnsembleReader.Read(node.Type, new NodeAttributes(node)),
        };

    private static LinearScores? ReadLinear(NodeAttributes node)
    {
        var coefficients = node.Numbers("coefficients");
        var bias = node.Numbers("intercepts") is [_, ..] given
            ? given
            : new double[Math.Max(1, (int)node.Number("targets", 1))];
        return coefficients.Length == 0 || coefficients.Length % bias.Length != 0
            ? null
            : new LinearScores([.. coefficients.Chunk(coefficients.Length / bias.Length)], bias);
    }

    private static ScoreLayer? ReadProduct(ModelGraph graph, GraphNode node)
    {
        var matrix = graph.Constant(node.Inputs[1]);
        var attributes = new NodeAttributes(node);
        if (matrix.Values.Length == 0 || matrix.Shape.Count is not (1 or 2))
            return null;

        double[][] rows = [.. matrix.Values.Chunk(matrix.Values.Length / (int)matrix.Shape[0])];
        double[][] weights =
            attributes.Number("transB", 0) != 0
                ? rows
                : [.. rows[0].Select((_, score) => Array.ConvertAll(rows, row => row[score]))];
        var bias =
            node.Inputs is [_, _, var name] && graph.IsConstant(name)
                ? graph.Constant(name).Values
                : [];
        return new LinearScores(weights, new double[weights.Length]).Then(
            [attributes.Number("alpha", 1)],
            [.. bias.DefaultIfEmpty().Select(value => value * attributes.Number("beta", 1))]
        );
    }

    /// <summary>Includes the constants that follow the layer, such as an intercept or the target's scale.</summary>
    private static ScoreLayer AddConstants(
        ModelGraph graph,
        HashSet<GraphNode> path,
        GraphNode node,
        ScoreLayer layer
    )
    {
        // A classifier's scores are its last output.
        var scores = node.Outputs[^1];
        while (path.Where(next => next.Inputs.Contains(scores)).ToList() is [var next])
        {
            if (!next.KeepsValues)
            {
                if (ReadAffine(graph, next, scores) is not var (factors, shifts))
                    break;
                layer = layer.Then(factors, shifts);
            }
            scores = next.Outputs[0];
        }
        return layer;
    }

    private static (double[] Factors, double[] Shifts)? ReadAffine(
        ModelGraph graph,
        GraphNode node,
        string scores
    )
    {
        if (node.Inputs is not [var first, var second])
            return null;
        var other = first == scores ? second : first;
        if (!graph.IsConstant(other) || graph.Constant(other).Values is not [_, ..] constant)
            return null;

        return node.Type switch
        {
            "Add" => ([1], constant),
            "Mul" => (constant, [0]),
            "Sub" when first == scores => ([1], Array.ConvertAll(constant, value => -value)),
            "Div" when first == scores => (Array.ConvertAll(constant, value => 1 / value), [0]),
            _ => null,
        };
    }
}
