using OrleansMl.Engines.Torch.Graphs.Fusion;

namespace OrleansMl.Engines.Torch.Graphs.Memory;

/// <summary>Chooses where to cut a graph for recomputation: about √n times for n layers, where few activations cross, as between residual blocks.</summary>
internal static class SegmentBoundaries
{
    /// <summary>Returns the index of each segment's first node, except for the first segment.</summary>
    /// <param name="nodes">The nodes in order.</param>
    /// <param name="parameters">The names of the trained tensors.</param>
    public static List<int> Of(IReadOnlyList<GraphNode> nodes, IEnumerable<string> parameters)
    {
        var crossing = CountCrossing(nodes, [.. parameters]);
        List<int> layers = [.. Enumerable.Range(0, nodes.Count).Where(i => IsLayer(nodes[i]))];
        var length = (int)Math.Ceiling(Math.Sqrt(layers.Count));
        List<int> cuts = [];
        for (var last = length - 1; last >= 0 && last < layers.Count - 1; )
        {
            var first = layers[last] + 1;
            var end = layers[Math.Min(last + length, layers.Count - 1)];
            var cut = Enumerable.Range(first, end - first + 1).MinBy(i => crossing[i]);
            if (crossing[cut] <= nodes.Count)
                cuts.Add(cut);
            last = layers.FindIndex(layer => layer >= cut) + length - 1;
        }
        return cuts;
    }

    private static bool IsLayer(GraphNode node) =>
        !node.IsStable
        && node.Kind
            is "MatMul"
                or "Gemm"
                or "FusedLinear"
                or "Einsum"
                or "Conv"
                or "ConvTranspose"
                or "Attention"
                or "FusedAttention"
                or "LSTM"
                or "GRU"
                or "RNN"
                or CrossEntropyFusion.Kind;

    /// <summary>Counts the differentiated values that are alive before each node. A count above the number of nodes forbids the cut.</summary>
    private static long[] CountCrossing(IReadOnlyList<GraphNode> nodes, HashSet<string> parameters)
    {
        Dictionary<string, (int First, int Last)> lives = [];
        var changes = new long[nodes.Count + 1];
        foreach (var (i, node) in nodes.Index())
        {
            var read = node.Inputs.Where(lives.ContainsKey).ToList();
            read.ForEach(name => lives[name] = (lives[name].First, i));

            // A ReLU may overwrite its input, which autograd does not allow for a leaf.
            if (node.Kind == "Relu" && read is [var input])
                Add((lives[input].First, i), nodes.Count);

            if (!node.IsStable && (read.Count > 0 || node.Inputs.Any(parameters.Contains)))
            {
                foreach (var output in node.Outputs.Where(name => name.Length > 0))
                    lives[output] = (i, i);
            }
        }

        foreach (var life in lives.Values)
            Add(life, 1);
        for (var i = 1; i < changes.Length; i++)
            changes[i] += changes[i - 1];
        return changes;

        void Add((int First, int Last) life, long count)
        {
            changes[life.First + 1] += count;
            changes[life.Last + 1] -= count;
        }
    }
}
