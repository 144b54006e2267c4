using System.Collections.Frozen;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs.Gradients;

/// <summary>The part of a graph through which gradients flow from some outputs to the parameters.</summary>
internal sealed class GradientPath
{
    /// <summary>Operators whose outputs stay the same under a small change of their inputs.</summary>
    private static readonly FrozenSet<string> PiecewiseConstant =
    [
        "ArgMax",
        "ArgMin",
        "Bernoulli",
        "Ceil",
        "Equal",
        "EyeLike",
        "Floor",
        "Greater",
        "GreaterOrEqual",
        "IsInf",
        "IsNaN",
        "Less",
        "LessOrEqual",
        "NonZero",
        "RandomNormalLike",
        "RandomUniformLike",
        "Round",
        "SequenceLength",
        "Shape",
        "Sign",
        "Size",
    ];

    private readonly HashSet<string> _active;

    public GradientPath(
        GraphProto graph,
        IReadOnlyList<string> outputs,
        IReadOnlyList<string> parameters
    )
    {
        Index = new GraphIndex(graph);
        Outputs = outputs;
        Parameters = parameters.ToHashSet();
        AllNodes = Index.NodesFor(outputs);

        _active = [.. parameters];
        foreach (var node in AllNodes.Where(node => DifferentiableInputs(node).Any(IsActive)))
            _active.UnionWith(DifferentiableOutputs(node));

        HashSet<string> needed = [.. outputs.Where(IsActive)];
        List<NodeProto> nodes = [];
        foreach (var node in AllNodes.Reverse().Where(node => node.Output.Any(needed.Contains)))
        {
            nodes.Add(node);
            needed.UnionWith(DifferentiableInputs(node).Where(IsActive));
        }
        nodes.Reverse();
        Nodes = nodes;
    }

    public GraphIndex Index { get; }

    public IReadOnlyList<string> Outputs { get; }

    public IReadOnlySet<string> Parameters { get; }

    /// <summary>The nodes that compute the outputs, in forward order.</summary>
    public IReadOnlyList<NodeProto> AllNodes { get; }

    /// <summary>The nodes that must be differentiated, in forward order.</summary>
    public IReadOnlyList<NodeProto> Nodes { get; }

    /// <summary>Returns the leading inputs that a gradient can reach, followed by such tensors of the node's subgraphs.</summary>
    public static IEnumerable<string> DifferentiableInputs(NodeProto node) =>
        node.OpType switch
        {
            var type when PiecewiseConstant.Contains(type) => [],
            "Cast" when !((DataType)node.Integer("to")).IsFloat() => [],
            "Identity" when node.StopsGradient() => [],
            "CastLike" => node.Input.Take(1),
            _ => node.Input.Concat(
                node.Subgraphs()
                    .SelectMany(graph =>
                        graph
                            .Node.SelectMany(DifferentiableInputs)
                            .Concat(graph.Output.Select(output => output.Name))
                    )
            ),
        };

    /// <summary>Returns whether a tensor varies continuously with a parameter.</summary>
    public bool IsActive(string tensor) => _active.Contains(tensor);

    /// <summary>Returns whether a tensor is computed from constants and shapes alone.</summary>
    public bool DependsOnlyOnShapes(string tensor)
    {
        HashSet<string> shapes =
        [
            .. AllNodes
                .Where(node => node.OpType is "Shape" or "Size")
                .SelectMany(node => node.Output),
        ];
        var nodes = Index.NodesFor([tensor], shapes);
        return !nodes.Any(node =>
                node.OpType is "Bernoulli" or "Dropout"
                || node.OpType.StartsWith("Random", StringComparison.Ordinal)
            )
            && nodes
                .SelectMany(OnnxNodes.AllInputs)
                .Append(tensor)
                .Where(name => Index.ProducerOf(name) is null)
                .All(name => Index.InitializerOf(name) is not null && !Parameters.Contains(name));
    }

    private static IEnumerable<string> DifferentiableOutputs(NodeProto node) =>
        node.OpType is "Dropout" or "MaxPool" or "TopK"
            ? node.Output.Take(1)
            : node.Output.Where(name => name.Length > 0);
}
