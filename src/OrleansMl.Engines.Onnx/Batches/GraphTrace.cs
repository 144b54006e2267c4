using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Onnx.Batches;

/// <summary>The shapes of a graph's tensors in one run, and the values of those that hold axes, indices or target shapes.</summary>
internal sealed class GraphTrace(IReadOnlyList<InferenceTensor> outputs)
{
    private const string ShapePrefix = "orleansml/shape/";
    private const string ValuePrefix = "orleansml/value/";

    private readonly Dictionary<string, long[]> _values = outputs.ToDictionary(
        output => output.Name,
        output => MemoryMarshal.Cast<byte, long>(output.Data.Span).ToArray()
    );

    /// <summary>Returns a copy of the model whose outputs make up a trace.</summary>
    public static OnnxModel Instrument(OnnxModel model)
    {
        var copy = model.Clone();
        var graph = copy.Graph;
        var nodes = NodesAfterInputs(graph);
        List<string> tensors =
        [
            .. nodes.SelectMany(node => node.Input).Where(name => name.Length > 0),
            .. graph.Output.Select(output => output.Name),
        ];
        List<string> integers = [.. nodes.Where(TakesIntegers).Select(node => node.Input[1])];

        graph.Output.Clear();
        foreach (var tensor in tensors.Distinct())
            Add("Shape", tensor, ShapePrefix);
        foreach (var tensor in integers.Distinct())
            Add("Cast", tensor, ValuePrefix, NodeAppender.Integer("to", (long)DataType.Int64));
        return copy;

        void Add(string type, string tensor, string prefix, params AttributeProto[] attributes)
        {
            graph.Node.Add(
                new NodeProto
                {
                    OpType = type,
                    Input = { tensor },
                    Output = { prefix + tensor },
                    Attribute = { attributes },
                }
            );
            var declared = new TypeProto { TensorType = new() { ElemType = (int)DataType.Int64 } };
            graph.Output.Add(new ValueInfoProto { Name = prefix + tensor, Type = declared });
        }
    }

    /// <summary>Returns whether a tensor was traced. Outputs that nothing reads are not.</summary>
    public bool Has(string tensor) => _values.ContainsKey(ShapePrefix + tensor);

    /// <summary>Returns a tensor's shape.</summary>
    public long[] ShapeOf(string tensor) =>
        _values.GetValueOrDefault(ShapePrefix + tensor)
        ?? throw new InvalidDataException($"the shape of the tensor '{tensor}' is unknown.");

    /// <summary>Returns the integers in a node's second input; none if it has no such input.</summary>
    public long[] IntegersOf(NodeProto node) =>
        TakesIntegers(node) ? _values[ValuePrefix + node.Input[1]] : [];

    /// <summary>Leaves out the nodes that only compute constants, whose operands may be sequences without a shape.</summary>
    private static List<NodeProto> NodesAfterInputs(GraphProto graph)
    {
        var index = new GraphIndex(graph);
        var reached = graph
            .Input.Select(input => input.Name)
            .Where(name => index.InitializerOf(name) is null)
            .ToHashSet();

        List<NodeProto> nodes = [];
        foreach (var node in index.NodesFor(graph.Output.Select(output => output.Name)))
        {
            if (!node.AllInputs().Any(reached.Contains))
                continue;

            nodes.Add(node);
            if (node.OpType is not ("Shape" or "Size"))
                reached.UnionWith(node.Output);
        }
        return nodes;
    }

    private static bool TakesIntegers(NodeProto node) =>
        node.Input is [_, { Length: > 0 }, ..]
        && (
            node.OpType is "Gather" or "GatherND" or "Squeeze" or "Unsqueeze" or "Reshape"
            || node.OpType.StartsWith("Reduce", StringComparison.Ordinal)
        );
}
