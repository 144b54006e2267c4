using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs;

/// <summary>Moves the initializers of loop bodies and branches to the main graph, because only those can be parameters.</summary>
internal static class SubgraphWeights
{
    /// <summary>Moves each floating-point initializer, under a new name if a sibling subgraph uses the same one.</summary>
    public static void Hoist(GraphProto graph)
    {
        var subgraphs = graph
            .Node.SelectMany(OnnxNodes.WithNested)
            .SelectMany(OnnxNodes.Subgraphs)
            .ToList();
        var definitions = subgraphs
            .Append(graph)
            .SelectMany(NamesDefinedIn)
            .CountBy(name => name)
            .ToDictionary();
        foreach (var (i, subgraph) in subgraphs.Index())
        {
            // A subgraph's output must be defined inside it.
            HashSet<string> pinned =
            [
                .. subgraph.Input.Concat(subgraph.Output).Select(value => value.Name),
            ];
            var moved = subgraph.Initializer.Where(IsMovable).ToList();
            subgraph.Initializer.RemoveWhere(IsMovable);

            var renamed = moved
                .Select(tensor => tensor.Name)
                .Where(name => definitions[name] > 1)
                .ToHashSet();
            foreach (
                var inputs in subgraph
                    .Node.SelectMany(OnnxNodes.WithNested)
                    .Select(node => node.Input)
            )
            {
                for (var input = 0; input < inputs.Count; input++)
                    inputs[input] = Rename(inputs[input]);
            }
            moved.ForEach(tensor => tensor.Name = Rename(tensor.Name));
            graph.Initializer.AddRange(moved);

            bool IsMovable(TensorProto tensor) =>
                tensor.Type().IsFloat() && tensor.Dims.Count > 0 && !pinned.Contains(tensor.Name);

            string Rename(string name) => renamed.Contains(name) ? $"{name}#{i}" : name;
        }
    }

    private static IEnumerable<string> NamesDefinedIn(GraphProto graph) =>
        graph
            .Initializer.Select(tensor => tensor.Name)
            .Concat(graph.Input.Select(input => input.Name))
            .Concat(graph.Node.SelectMany(node => node.Output));
}
