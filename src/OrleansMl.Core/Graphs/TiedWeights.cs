using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs;

/// <summary>
/// Reunites the copies of one parameter that an exporter's constant folding produced: one for each call of a layer, and a transposed
/// one for an output layer that shares the embedding table. Trained separately, they would drift apart.
/// </summary>
internal static class TiedWeights
{
    /// <summary>This many equal elements, most of them distinct, are no coincidence. Reading all would cost a silo too much.</summary>
    private const int Samples = 64;

    /// <summary>Makes each copy's consumers read the original.</summary>
    public static void Reunite(OnnxModel model)
    {
        var index = new GraphIndex(model.Graph);
        HashSet<string> outputs = [.. model.Graph.Output.Select(output => output.Name)];
        var weights = model
            .Graph.Initializer.Where(tensor =>
                tensor.Type().IsFloat()
                && tensor.Elements() > 1
                && !model.Literals.Contains(tensor.Name)
                && !outputs.Contains(tensor.Name)
            )
            .ToLookup(tensor => GeneratedNames.IsGenerated(tensor.Name));

        HashSet<string> replaced = [];
        var calls = weights[true]
            .GroupBy(tensor =>
                (Owner: OwnerOf(index, tensor), Shape: string.Join(',', tensor.Dims))
            );
        foreach (
            var owned in calls.Where(group => group.Key.Owner is not null && group.Skip(1).Any())
        )
        {
            foreach (
                var equal in owned
                    .GroupBy(tensor => Fingerprint(model, tensor))
                    .Where(group => group.Key is not null)
            )
                replaced.UnionWith(
                    equal.Skip(1).Select(copy => Redirect(index, copy, equal.First()))
                );
        }

        var transposes = FindTransposes(
            model,
            weights[false],
            weights[true].Where(tensor => !replaced.Contains(tensor.Name))
        );
        replaced.UnionWith(transposes.Select(node => node.Output[0]));
        model.Graph.Initializer.RemoveWhere(tensor => replaced.Contains(tensor.Name));
        transposes.AddRange(model.Graph.Node);
        model.Graph.Node.Clear();
        model.Graph.Node.AddRange(transposes);
    }

    private static string? OwnerOf(GraphIndex index, TensorProto tensor)
    {
        var uses = index.DirectUsesOf(tensor.Name).ToList();
        return uses.Count > 0 && NodeScopes.OfFirstCall(uses[0].Node) is { Length: > 0 } scope
            ? $"{scope}.{NodeScopes.RoleOf(uses[0].Node, uses[0].Input)}"
            : null;
    }

    private static string Redirect(GraphIndex index, TensorProto copy, TensorProto original)
    {
        foreach (var (node, input) in index.DirectUsesOf(copy.Name))
            node.Input[input] = original.Name;
        return copy.Name;
    }

    /// <summary>Returns a node for each folded matrix that is the transpose of a named one.</summary>
    private static List<NodeProto> FindTransposes(
        OnnxModel model,
        IEnumerable<TensorProto> named,
        IEnumerable<TensorProto> folded
    )
    {
        var candidates = folded
            .Where(tensor => tensor.Dims.Count == 2)
            .ToLookup(tensor => (tensor.Dims[1], tensor.Dims[0]));
        var shapes = named
            .Where(tensor => tensor.Dims.Count == 2)
            .GroupBy(tensor => (tensor.Dims[0], tensor.Dims[1]));
        List<NodeProto> nodes = [];
        foreach (var originals in shapes.Where(group => candidates.Contains(group.Key)))
        {
            var byValues = originals.ToLookup(tensor => Fingerprint(model, tensor));
            foreach (var copy in candidates[originals.Key])
            {
                if (
                    Fingerprint(model, copy, transposes: true) is { } values
                    && byValues[values].ToList() is [var original]
                )
                    nodes.Add(
                        new NodeProto
                        {
                            OpType = "Transpose",
                            Input = { original.Name },
                            Output = { copy.Name },
                        }
                    );
            }
        }
        return nodes;
    }

    /// <summary>Returns evenly spaced elements as text; null if too few are distinct to identify the tensor.</summary>
    private static string? Fingerprint(OnnxModel model, TensorProto tensor, bool transposes = false)
    {
        var elements = tensor.Elements();
        var rows = tensor.Dims[0];
        var count = Math.Min(Samples, elements);
        var positions = Enumerable.Range(0, count).Select(i => i * (elements - 1L) / (count - 1));
        var values = model.SampleFloats(
            tensor,
            transposes
                ? positions.Select(at => (at % rows * tensor.Dims[1]) + (at / rows))
                : positions
        );
        return values.Distinct().Count() > count / 2 ? string.Join(' ', values) : null;
    }
}
