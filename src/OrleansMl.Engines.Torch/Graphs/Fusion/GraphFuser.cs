namespace OrleansMl.Engines.Torch.Graphs.Fusion;

/// <summary>Replaces patterns of nodes with LibTorch's fused operators, which are faster and save less for the backward pass.</summary>
internal static class GraphFuser
{
    /// <summary>Each rule gets the last node of a pattern, and returns the node that replaces it, or null.</summary>
    private static readonly Func<FusionGraph, GraphNode, GraphNode?>[] Rules =
    [
        ActivationFusion.Gelu,
        ActivationFusion.SelfGated,
        LayerFusion.Normalization,
        LayerFusion.NormalizationWeights,
        AttentionFusion.Attention,
        LayerFusion.Linear,
        CrossEntropyFusion.CrossEntropy,
        ActivationFusion.InPlaceRelu,
        ReshapeFusion.Reshape,
    ];

    /// <summary>Returns the nodes that compute <paramref name="outputs"/> after fusion, in order.</summary>
    public static List<GraphNode> Fuse(
        List<GraphNode> nodes,
        IReadOnlyDictionary<string, GraphValue> held,
        IReadOnlyList<string> outputs
    )
    {
        foreach (var rule in Rules)
        {
            var graph = new FusionGraph(nodes, held, outputs);
            nodes = Prune([.. nodes.Select(node => graph.Add(Apply(rule, graph, node)))], outputs);
        }
        return nodes;
    }

    private static GraphNode Apply(
        Func<FusionGraph, GraphNode, GraphNode?> rule,
        FusionGraph graph,
        GraphNode node
    ) => node is { IsStable: false, Outputs.Length: 1 } ? rule(graph, node) ?? node : node;

    /// <summary>Removes the nodes that fusion left without a consumer.</summary>
    private static List<GraphNode> Prune(List<GraphNode> nodes, IReadOnlyList<string> outputs)
    {
        HashSet<string> needed = [.. outputs];
        List<GraphNode> kept = [];
        foreach (
            var node in Enumerable.Reverse(nodes).Where(node => node.Outputs.Any(needed.Contains))
        )
        {
            kept.Add(node);
            needed.UnionWith(node.Inputs.Where(name => name.Length > 0));
        }
        kept.Reverse();
        return kept;
    }
}
