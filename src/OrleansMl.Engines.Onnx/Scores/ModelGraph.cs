using OrleansMl.Core.Protobuf;
using OrleansMl.Engines.Onnx.Models;
using static OrleansMl.Core.Protobuf.ProtobufWriter;

namespace OrleansMl.Engines.Onnx.Scores;

/// <summary>An ONNX file in memory, with access to its operators' attributes and its constants.</summary>
internal sealed class ModelGraph
{
    /// <summary>The output of the model that <see cref="CutAt"/> writes.</summary>
    public const string CutOutput = "orleansml.encoded";

    private const int GraphName = 2;
    private const int DoubleType = 11;
    private const int IntegerAttribute = 2;
    private const int AddedOpset = 13;

    private readonly byte[] _model;
    private readonly Dictionary<GraphNode, Range> _nodes = [];
    private readonly Dictionary<string, Range> _constants = [];
    private readonly List<Range> _inputs = [];
    private readonly List<Range> _outsideGraph = [];

    /// <exception cref="InvalidDataException">The file is malformed.</exception>
    public ModelGraph(byte[] model)
    {
        _model = model;
        Outline = GraphOutline.Read(model);
        var fields = new ProtobufReader(model);
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.ModelGraph)
                ReadGraph(fields.Content, fields.End - fields.Content.Length);
            else
                _outsideGraph.Add(fields.Start..fields.End);
        }
    }

    public GraphOutline Outline { get; }

    public NodeAttributes AttributesOf(GraphNode node) => new(_model.AsSpan(_nodes[node]));

    public bool IsConstant(string name) => _constants.ContainsKey(name);

    public NumericTensor Constant(string name) =>
        NumericTensor.Read(_model.AsSpan(_constants[name]));

    /// <summary>Returns the operators that a tensor is computed from, looking no further than those that <paramref name="isLast"/> accepts.</summary>
    public HashSet<GraphNode> AncestorsOf(string tensor, Func<GraphNode, bool> isLast)
    {
        HashSet<GraphNode> found = [];
        Stack<string> pending = new([tensor]);
        while (pending.TryPop(out var next))
        {
            if (Outline.ProducerOf(next) is { } node && found.Add(node) && !isLast(node))
                node.Inputs.ForEach(pending.Push);
        }
        return found;
    }

    /// <summary>Writes a model that has the same inputs, and returns one of the inner tensors as doubles.</summary>
    public byte[] CutAt(string tensor)
    {
        var nodes = AncestorsOf(tensor, _ => false);
        HashSet<string> needed = [.. nodes.SelectMany(node => node.Inputs), .. Outline.Inputs];

        using var graph = new MemoryStream();
        graph.Write(Text(GraphName, "encoder"));
        foreach (var node in Outline.Nodes.Where(nodes.Contains))
            Copy(OnnxFields.GraphNode, _nodes[node]);
        graph.Write(Message(OnnxFields.GraphNode, CastToOutput(tensor)));
        foreach (var name in needed.Where(IsConstant))
            Copy(OnnxFields.GraphInitializer, _constants[name]);
        foreach (var input in _inputs)
            Copy(OnnxFields.GraphInput, input);
        graph.Write(Message(OnnxFields.GraphOutput, DeclareOutput()));

        using var model = new MemoryStream();
        foreach (var field in _outsideGraph)
            model.Write(_model.AsSpan(field));
        model.Write(Head(OnnxFields.ModelGraph, graph.Length));
        graph.WriteTo(model);
        // CatBoost's files import only the ai.onnx.ml operators.
        if (Outline.Opset == 0)
            model.Write(
                Message(OnnxFields.ModelOpset, Integer(OnnxFields.OpsetVersion, AddedOpset))
            );
        return model.ToArray();

        void Copy(int field, Range content) => graph.Write(Message(field, _model.AsSpan(content)));
    }

    private static byte[] CastToOutput(string tensor) =>
        [
            .. Text(OnnxFields.NodeInput, tensor),
            .. Text(OnnxFields.NodeOutput, CutOutput),
            .. Text(OnnxFields.NodeType, "Cast"),
            .. Message(
                OnnxFields.NodeAttribute,
                [
                    .. Text(OnnxFields.AttributeName, "to"),
                    .. Integer(OnnxFields.AttributeInt, DoubleType),
                    .. Integer(OnnxFields.AttributeType, IntegerAttribute),
                ]
            ),
        ];

    private static byte[] DeclareOutput() =>
        [
            .. Text(OnnxFields.ValueName, CutOutput),
            .. Message(
                OnnxFields.ValueType,
                Message(OnnxFields.TypeTensor, Integer(OnnxFields.TensorTypeElement, DoubleType))
            ),
        ];

    private void ReadGraph(ReadOnlySpan<byte> graph, int offset)
    {
        var fields = new ProtobufReader(graph);
        while (fields.Read())
        {
            var content = (offset + fields.End - fields.Content.Length)..(offset + fields.End);
            if (fields.Field == OnnxFields.GraphNode)
                _nodes[Outline.Nodes[_nodes.Count]] = content;
            else if (fields.Field == OnnxFields.GraphInitializer)
                _constants[ProtobufReader.FindText(fields.Content, OnnxFields.TensorName)] =
                    content;
            else if (fields.Field == OnnxFields.GraphInput)
                _inputs.Add(content);
        }
    }
}
