using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs;

/// <summary>Edits that apply to a whole graph.</summary>
public static class GraphEdits
{
    /// <summary>Removes the nodes, constants and declarations that some tensors do not depend on, and sorts the nodes. The graph's inputs stay.</summary>
    public static void KeepOnly(this GraphProto graph, IReadOnlyList<string> tensors)
    {
        var nodes = new GraphIndex(graph).NodesFor(tensors);
        HashSet<string> used =
        [
            .. tensors,
            .. nodes.SelectMany(node => node.AllInputs().Concat(node.Output)),
        ];

        graph.Node.Clear();
        graph.Node.AddRange(nodes);
        graph.Initializer.RemoveWhere(tensor => !used.Contains(tensor.Name));
        graph.ValueInfo.RemoveWhere(value => !used.Contains(value.Name));
        graph.Output.RemoveWhere(value => !tensors.Contains(value.Name));
    }

    /// <summary>
    /// Passes the input of each cubic <c>Resize</c> through a reshape. ONNX Runtime would otherwise move a transposition across the node,
    /// and then reject it, because its kernel needs channels first. The nodes must be sorted afterwards.
    /// </summary>
    public static void PinResizeLayouts(this GraphProto graph)
    {
        var writer = new GraphWriter(graph);
        foreach (var node in graph.Node.Where(IsCubic).ToList())
        {
            var flat = writer.Node("Flatten", [node.Input[0]]);
            var shape = writer.Node("Shape", [node.Input[0]]);
            node.Input[0] = writer.Node("Reshape", [flat, shape]);
        }

        static bool IsCubic(NodeProto node) =>
            node.OpType == "Resize" && node.Find("mode")?.S.ToStringUtf8() == "cubic";
    }

    /// <summary>Puts the nodes into an order in which they can run.</summary>
    public static void SortNodes(this GraphProto graph)
    {
        var nodes = new GraphIndex(graph).NodesFor(graph.Node.SelectMany(node => node.Output));
        graph.Node.Clear();
        graph.Node.AddRange(nodes);
    }

    /// <summary>Renames a tensor that a node computes, wherever it is mentioned.</summary>
    public static void Rename(this GraphProto graph, string tensor, string name)
    {
        var nodes = graph.Node.SelectMany(OnnxNodes.WithNested).ToList();
        foreach (var names in nodes.SelectMany(node => new[] { node.Input, node.Output }))
        {
            for (var i = names.IndexOf(tensor); i >= 0; i = names.IndexOf(tensor))
                names[i] = name;
        }

        var graphs = nodes.SelectMany(OnnxNodes.Subgraphs).Append(graph);
        foreach (
            var value in graphs
                .SelectMany(each => each.Output.Concat(each.ValueInfo))
                .Where(value => value.Name == tensor)
        )
            value.Name = name;
    }

    /// <summary>Copies the nodes between some inputs and a tensor, and returns the tensor's copy. The copies share all weights.</summary>
    /// <param name="graph">The graph.</param>
    /// <param name="tensor">The tensor to compute again.</param>
    /// <param name="inputs">The tensor that the copies read instead of each input.</param>
    /// <param name="prefix">The prefix of the copies' names.</param>
    internal static string Repeat(
        this GraphProto graph,
        string tensor,
        IReadOnlyDictionary<string, string> inputs,
        string prefix
    )
    {
        var names = new Dictionary<string, string>(inputs, StringComparer.Ordinal);
        foreach (
            var original in new GraphIndex(graph)
                .NodesFor([tensor])
                .Where(node => node.AllInputs().Any(names.ContainsKey))
        )
        {
            var copy = original.Clone();
            var nodes = copy.WithNested().ToList();
            foreach (
                var output in nodes.SelectMany(node => node.Output).Where(name => name.Length > 0)
            )
                names[output] = prefix + output;
            foreach (var node in nodes.Where(node => node.Name.Length > 0))
                node.Name = prefix + node.Name;

            foreach (var list in nodes.SelectMany(node => new[] { node.Input, node.Output }))
            {
                for (var i = 0; i < list.Count; i++)
                    list[i] = names.GetValueOrDefault(list[i], list[i]);
            }

            // The declared lengths are those of the original inputs.
            foreach (var subgraph in nodes.SelectMany(OnnxNodes.Subgraphs))
            {
                subgraph.ValueInfo.Clear();
                foreach (var value in subgraph.Output)
                {
                    value.Name = names.GetValueOrDefault(value.Name, value.Name);
                    foreach (
                        var size in value.Type?.TensorType?.Shape?.Dim.Where(size =>
                            size.HasDimParam
                        ) ?? []
                    )
                        size.DimParam = prefix + size.DimParam;
                }
            }

            graph.Node.Add(copy);
        }

        return names[tensor];
    }

    /// <summary>Prefixes the names of all tensors, nodes and symbolic dimensions, including those in subgraphs.</summary>
    public static void AddPrefix(this OnnxModel model, string prefix)
    {
        var nodes = model.Graph.Node.SelectMany(OnnxNodes.WithNested).ToList();
        foreach (var node in nodes)
            node.Name = Prefixed(node.Name);
        foreach (var names in nodes.SelectMany(node => new[] { node.Input, node.Output }))
        {
            for (var i = 0; i < names.Count; i++)
                names[i] = Prefixed(names[i]);
        }

        var graphs = nodes.SelectMany(OnnxNodes.Subgraphs).Append(model.Graph).ToList();
        foreach (var tensor in graphs.SelectMany(graph => graph.Initializer))
            tensor.Name = Prefixed(tensor.Name);
        foreach (
            var value in graphs.SelectMany(graph =>
                graph.Input.Concat(graph.Output).Concat(graph.ValueInfo)
            )
        )
        {
            value.Name = Prefixed(value.Name);
            foreach (
                var size in value.Type?.TensorType?.Shape?.Dim.Where(size => size.HasDimParam) ?? []
            )
                size.DimParam = Prefixed(size.DimParam);
        }

        var literals = model.Literals.Select(Prefixed).ToList();
        model.Literals.Clear();
        model.Literals.UnionWith(literals);

        // An empty name marks an omitted input or output.
        string Prefixed(string name) => name.Length == 0 ? name : prefix + name;
    }
}
