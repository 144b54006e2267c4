using OrleansMl.Core.Graphs;
using static OrleansMl.Engines.Torch.Graphs.Fusion.FusionGraph;

namespace OrleansMl.Engines.Torch.Graphs.Fusion;

/// <summary>
/// Removes the shape arithmetic of <c>x.view(x.size(0), x.size(1), heads, size)</c>. It makes up most nodes of an exported transformer,
/// and would run again for each group of texts, because their lengths differ.
/// </summary>
internal static class ReshapeFusion
{
    /// <summary>Fuses a reshape whose sizes are constants or dimensions of its own input.</summary>
    public static GraphNode? Reshape(FusionGraph graph, GraphNode node)
    {
        if (
            node is not { Kind: "Reshape", Inputs: [var x, var shape] }
            || graph.Producer(shape) is not { Kind: "Concat" } list
        )
            return null;

        // Null keeps the input's size at that position.
        List<long?> sizes = [];
        foreach (var item in list.Inputs)
        {
            if (DimensionOf(graph, item, x) == sizes.Count)
                sizes.Add(null);
            else if (Integer(graph, item, rank: 1) is { } size and not 0)
                sizes.Add(size);
            else
                return null;
        }

        return Replace(node, node.Kind, [x], op =>
            op[0].reshape([.. sizes.Select((size, axis) => size ?? op.Value(0).Shape[axis])])
        );
    }

    /// <summary>Returns the dimension of <paramref name="x"/> whose size a list of one element holds, or null.</summary>
    private static long? DimensionOf(FusionGraph graph, string item, string x) =>
        graph.Producer(item) is { Kind: "Unsqueeze", Inputs: [var size, ..] }
        && graph.Producer(size) is { Kind: "Gather", Inputs: [var shape, var index] }
        && graph.Producer(shape) is { Kind: "Shape", Inputs: [var measured] } reader
        && measured == x
        && reader.Source.Integer("start") == 0
            ? Integer(graph, index, rank: 0)
            : null;

    private static long? Integer(FusionGraph graph, string name, int rank) =>
        graph.Constant(name) is { Items: [var tensor] } value
        && tensor.ndim == rank
        && tensor.numel() == 1
            ? value.ToIntegers()[0]
            : null;
}
