using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs.Gradients;

/// <summary>
/// Replaces each <c>If</c> on the gradient path with the branch that the sample batch takes. Exporters write such nodes for sizes that
/// they cannot infer, as in <c>squeeze</c>. A batch that would take the other branch fails instead of getting wrong gradients.
/// </summary>
internal sealed class ShapeBranches(OnnxModel model, GraphProbe probe)
{
    private readonly List<(string Condition, bool Holds, string Description)> _assumptions = [];

    public void Inline(Func<GradientPath> findPath)
    {
        while (findPath().Nodes.Where(node => node.OpType == "If").ToList() is [_, ..] nodes)
        {
            // A probe reports only shapes, and that of NonZero shows the condition's value.
            var writer = new GraphWriter(model.Graph);
            var flags = nodes.ConvertAll(node =>
                new Symbol(writer, node.Input[0], DataType.Bool).Reshape(1).Apply("NonZero").Name
            );
            List<string> distinct = [.. flags.Distinct()];
            var probed = ForwardGraph.Probe(model, distinct, probe);

            foreach (var (node, flag) in nodes.Zip(flags))
                Inline(node, holds: probed[distinct.IndexOf(flag)].Shape[1] == 1);
        }
    }

    /// <summary>Passes a scalar through nodes that fail if a condition has another value than for the sample batch.</summary>
    public Symbol Guard(Symbol value)
    {
        foreach (var (i, (name, holds, description)) in _assumptions.Index())
        {
            var condition = new Symbol(value.Writer, name, DataType.Bool)
                .Cast(DataType.Int64)
                .Reshape(value.Vector());
            value = value.Unsqueeze(0).Apply("Gather", holds ? 1 - condition : condition);
            model.Graph.Node[^1].Name =
                $"check {i + 1}: {description} must take the same branch for every batch";
        }
        return value;
    }

    private void Inline(NodeProto node, bool holds)
    {
        var branch = node.Find(holds ? "then_branch" : "else_branch")!.G;
        _assumptions.Add((node.Input[0], holds, node.Describe()));

        // Different subgraphs may use the same names.
        var prefix = $"{node.Output[0]}/branch/";
        foreach (
            var name in branch
                .Node.SelectMany(each => each.Output)
                .Concat(branch.Initializer.Select(tensor => tensor.Name))
                .Where(name => name.Length > 0)
                .ToList()
        )
            branch.Rename(name, prefix + name);
        foreach (var tensor in branch.Initializer)
            tensor.Name = prefix + tensor.Name;
        foreach (var inner in branch.Node.Where(inner => inner.Name.Length > 0))
            inner.Name = prefix + inner.Name;

        model.Graph.Node.Remove(node);
        model.Graph.Initializer.AddRange(branch.Initializer);
        model.Graph.Node.AddRange(branch.Node);
        model.Graph.Node.AddRange(branch.Output.Zip(node.Output, (inner, outer) => new NodeProto
                {
                    OpType = "Identity",
                    Input = { inner.Name },
                    Output = { outer },
                }));
    }
}
