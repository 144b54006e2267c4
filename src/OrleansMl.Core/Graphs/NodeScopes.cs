using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs;

/// <summary>Recovers the PyTorch module that a node came from, which both exporters record.</summary>
internal static class NodeScopes
{
    private const string DynamoKey = "pkg.torch.onnx.name_scopes";

    /// <summary>Returns whether PyTorch's <c>torch.export</c>-based exporter wrote the node.</summary>
    public static bool IsFromDynamo(NodeProto node) =>
        node.MetadataProps.Any(entry => entry.Key == DynamoKey);

    /// <summary>Gives a <c>Gemm</c> that the exporter's optimizer rewrote, and left without a module, the one that its neighbors share.</summary>
    public static void Restore(GraphProto graph)
    {
        var index = new GraphIndex(graph);
        foreach (var node in graph.Node.Where(node => node.OpType == "Gemm" && !IsFromDynamo(node)))
        {
            if (
                node is { Input: [var input, ..], Output: [var output, ..] }
                && index.ProducerOf(input) is { } before
                && index.UsesOf(output).FirstOrDefault().Node is { } after
                && IsFromDynamo(before)
                && Of(before) == Of(after)
            )
                node.MetadataProps.Add(before.MetadataProps.First(entry => entry.Key == DynamoKey));
        }
    }

    /// <summary>Returns the module's path, such as <c>layer1.0.conv1</c>; empty for the root module, or if it is unknown.</summary>
    public static string Of(NodeProto node)
    {
        // A Python list that ends with the module and the operation: ['', 'layer1', 'layer1.0', 'add_3'].
        if (node.MetadataProps.FirstOrDefault(entry => entry.Key == DynamoKey) is { } scopes)
            return scopes.Value.Split(',') is [.., var module, _]
                ? module.Trim(' ', '\'', '[')
                : "";

        if (!node.Name.StartsWith('/'))
            return "";

        // The TorchScript exporter repeats the name of a container: /layer1/layer1.0/conv1/Conv.
        var parts = node.Name.Split('/')[1..^1];
        return string.Join(
            '.',
            parts.Where((part, i) => !IsRepeated(part, parts.ElementAtOrDefault(i + 1)))
        );

        static bool IsRepeated(string part, string? next) =>
            next?.StartsWith($"{part}.", StringComparison.Ordinal) ?? false;
    }

    /// <summary>Returns the module's path without the suffix, such as <c>_1</c>, that the TorchScript exporter adds to a repeated call.</summary>
    public static string OfFirstCall(NodeProto node)
    {
        var scope = Of(node);
        var stem = scope.AsSpan().TrimEnd("0123456789");
        return !IsFromDynamo(node) && stem.Length < scope.Length && stem is [.. var module, '_']
            ? module.ToString()
            : scope;
    }

    /// <summary>Returns the name that PyTorch gives to a parameter at an input of a node.</summary>
    public static string RoleOf(NodeProto node, int input) =>
        (node.OpType, input) switch
        {
            ("BatchNormalization", 3) => "running_mean",
            ("BatchNormalization", 4) => "running_var",
            ("LSTM" or "GRU" or "RNN", 1) => "weight_ih",
            ("LSTM" or "GRU" or "RNN", 2) => "weight_hh",
            ("Add", _) or (_, 2 or 3) => "bias",
            _ => "weight",
        };
}
