using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.ModelImport;

/// <summary>Adds the nodes that keep a prompt's tokens out of the pooling.</summary>
internal static class PromptMask
{
    /// <summary>Returns the FP32 mask of shape [N, tokens] with zeros at the prompt that each row begins with.</summary>
    public static string? Exclude(
        GraphWrapper graph,
        string ids,
        string? mask,
        IReadOnlyList<PromptTokens> prompts
    )
    {
        if (prompts.Count == 0)
            return mask;

        ids = graph.Cast(ids, DataType.Int64);
        var ones = graph.Cast(graph.Node("Equal", [ids, ids]), DataType.Float);
        var positions = graph.CumulativeSum(ones, "exclusive");
        mask ??= ones;
        foreach (var prompt in prompts)
        {
            var isPrompt = graph.Cast(
                graph.Node("Less", [positions, graph.Scalar(prompt.Length)]),
                DataType.Float
            );
            if (prompt.Ids.Count > 0)
                isPrompt = graph.Node(
                    "Mul",
                    [isPrompt, BeginsWith(graph, ids, positions, prompt.Ids)]
                );
            mask = graph.Node("Mul", [mask, graph.Node("Sub", [graph.Scalar(1), isPrompt])]);
        }
        return mask;
    }

    /// <summary>Returns 1 for each row that begins with the tokens and 0 for the others, in the shape [N, 1].</summary>
    private static string BeginsWith(
        GraphWrapper graph,
        string ids,
        string positions,
        IReadOnlyList<int> tokens
    )
    {
        // Positions after the prompt look up -1, which equals no token.
        var table = graph.Floats([tokens.Count + 1], [.. tokens.Select(id => (double)id), -1]);
        var index = graph.Node("Min", [positions, graph.Scalar(tokens.Count)]);
        var expected = graph.Node("Gather", [table, graph.Cast(index, DataType.Int64)]);
        var isEqual = graph.Node("Equal", [ids, graph.Cast(expected, DataType.Int64)]);
        var matches = graph.Along("ReduceSum", graph.Cast(isEqual, DataType.Float), 1);
        return graph.Node("Relu", [graph.Node("Sub", [matches, graph.Scalar(tokens.Count - 1)])]);
    }
}
