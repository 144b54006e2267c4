using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Reports.Gradients;

/// <summary>Finds where gradients can stand in for those of a graph's integer inputs.</summary>
/// <param name="index">The graph.</param>
/// <param name="nodes">The nodes that compute the explained scores.</param>
internal sealed class GraphInputUses(GraphIndex index, IReadOnlyList<NodeProto> nodes)
{
    /// <summary>Returns the outputs of the embedding lookups that take one vector for each element of an input, in the input's order.</summary>
    public IReadOnlyList<string> EmbeddingsOf(string input) =>
        [
            .. nodes
                .Where(node =>
                    node is { OpType: "Gather", Input: [var table, var indices] }
                    && node.Integer("axis") == 0
                    && index.InitializerOf(SourceOf(table)) is { Dims.Count: 2 } weights
                    && weights.Type().IsFloat()
                    && SourceOf(indices) == input
                )
                .Select(node => node.Output[0]),
        ];

    /// <summary>Returns whether the graph only rearranges an input before it converts it to floats, so that it can take floats instead.</summary>
    public bool IsConvertedToFloat(string input)
    {
        var pending = new Stack<string>([input]);
        while (pending.TryPop(out var tensor))
        {
            foreach (var node in nodes.Where(node => node.AllInputs().Contains(tensor)))
            {
                if (node.OpType is "Transpose" || KeepsOrder(node))
                    pending.Push(node.Output[0]);
                else if (node.OpType is not "Shape" && !IsCastToFloat(node))
                    return false;
            }
        }
        return true;

        static bool IsCastToFloat(NodeProto node) =>
            node.OpType is "Cast" && ((TensorProto.Types.DataType)node.Integer("to")).IsFloat();
    }

    private static bool KeepsOrder(NodeProto node) =>
        node.OpType is "Identity" or "Reshape" or "Flatten" or "Squeeze" or "Unsqueeze";

    /// <summary>Traces a tensor back through the nodes that keep each element in its place. Keras wraps negative indices with <c>Where</c>.</summary>
    private string SourceOf(string tensor)
    {
        while (index.ProducerOf(tensor) is { Input: [var first, ..] } node)
        {
            if (node is { OpType: "Where", Input: [_, _, var otherwise] })
                tensor = otherwise;
            else if (node.OpType is "Cast" or "Clip" || KeepsOrder(node))
                tensor = first;
            else
                break;
        }
        return tensor;
    }
}
