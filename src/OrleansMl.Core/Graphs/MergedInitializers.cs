using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs;

/// <summary>
/// Separates the initializers that an exporter merged because their values were equal, such as the scales of untrained normalization
/// layers. Training them as one would tie unrelated layers together. Weights that the author tied stay shared.
/// </summary>
internal static class MergedInitializers
{
    /// <summary>Exporters compare only small tensors by value.</summary>
    private const int MaxElements = 4096;

    /// <summary>Gives each merged parameter its own initializer.</summary>
    public static void Separate(OnnxModel model)
    {
        ReplaceAliases(model);

        // The TorchScript exporter marks every merge with an alias, so its remaining shared initializers are tied.
        var graph = model.Graph;
        if (model.Proto.ProducerName == "pytorch" && !graph.Node.Any(NodeScopes.IsFromDynamo))
            return;

        var index = new GraphIndex(graph);
        HashSet<string> names = [.. index.Names];
        var suffix = 0;
        foreach (
            var tensor in graph.Initializer.Where(tensor => MayBeMerged(model, tensor)).ToList()
        )
        {
            var uses = index
                .UsesOf(tensor.Name)
                .Where(use => use.Input < use.Node.Input.Count)
                .ToList();
            if (uses.Count < 2 || !WasMerged(model, tensor, uses))
                continue;

            // A module that is called twice keeps one parameter.
            var owners = uses.Index()
                .GroupBy(use => OwnerOf(use.Item) ?? $"{tensor.Name}#{use.Index}", use => use.Item);
            foreach (var owner in owners.OrderBy(owner => owner.Key != tensor.Name).Skip(1))
            {
                // The copy of a placeholder, such as the scale of a normalization without parameters, must not look like a parameter.
                var stem = GeneratedNames.IsGenerated(tensor.Name) ? tensor.Name : owner.Key;
                var copy = tensor.Alias(stem);
                while (!names.Add(copy.Name))
                    copy.Name = $"{stem}#{++suffix}";

                graph.Initializer.Add(copy);
                foreach (var (node, input) in owner)
                    node.Input[input] = copy.Name;
            }
        }
    }

    /// <summary>Turns each <c>Identity</c> of an initializer, which carries the name of the merged parameter, into a copy.</summary>
    private static void ReplaceAliases(OnnxModel model)
    {
        var index = new GraphIndex(model.Graph);
        HashSet<string> outputs = [.. model.Graph.Output.Select(output => output.Name)];
        foreach (var alias in model.Graph.Node.Where(IsAlias))
            model.Graph.Initializer.Add(
                index.InitializerOf(alias.Input[0])!.Alias(alias.Output[0])
            );
        model.Graph.Node.RemoveWhere(IsAlias);

        bool IsAlias(NodeProto node) =>
            node is { OpType: "Identity", Input: [var source], Output: [var name] }
            && index.InitializerOf(source)?.Type().IsFloat() == true
            && !model.Literals.Contains(source)
            && !outputs.Contains(name);
    }

    private static bool MayBeMerged(OnnxModel model, TensorProto tensor) =>
        tensor.Type().IsFloat()
        && tensor.Dims.Count > 0
        && tensor.Elements() is > 0 and <= MaxElements
        && !model.Literals.Contains(tensor.Name);

    // Weights also become equal when a layer is copied, as in nn.TransformerEncoder. Authors hardly ever tie vectors.
    private static bool WasMerged(
        OnnxModel model,
        TensorProto tensor,
        List<(NodeProto Node, int Input)> uses
    )
    {
        var values = model.ReadFloats(tensor);
        return !values.AsSpan().ContainsAnyExcept(values[0])
            || (
                uses.TrueForAll(use => OwnerOf(use) is not null)
                && (tensor.Dims.Count == 1 || AreCopiesOfOneLayer(uses))
            );
    }

    /// <summary>Returns whether the owners differ only in the number of a block, as <c>layers.0.linear</c> and <c>layers.1.linear</c> do.</summary>
    private static bool AreCopiesOfOneLayer(List<(NodeProto Node, int Input)> uses) =>
        uses.Select(use => NodeScopes.Of(use.Node).Split('.'))
            .Select(parts =>
                string.Join(
                    '.',
                    parts.Where((part, i) => i == parts.Length - 1 || !part.All(char.IsAsciiDigit))
                )
            )
            .Distinct()
            .Count() == 1;

    private static string? OwnerOf((NodeProto Node, int Input) use) =>
        NodeScopes.Of(use.Node) is { Length: > 0 } scope
            ? $"{scope}.{NodeScopes.RoleOf(use.Node, use.Input)}"
            : null;
}
