using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Engines.Onnx.Models;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Onnx.Scores;

/// <summary>An ONNX file in memory, with access to its constants.</summary>
internal sealed class ModelGraph
{
    /// <summary>The output of the model that <see cref="CutAt"/> writes.</summary>
    public const string CutOutput = "orleansml.encoded";

    private readonly Lock _lock = new();

    /// <exception cref="InvalidDataException">The file is malformed.</exception>
    public ModelGraph(byte[] model) =>
        Outline = GraphOutline.Read(OnnxField.ModelOf(new MemoryStream(model, writable: false)));

    public GraphOutline Outline { get; }

    public bool IsConstant(string name) => Outline.Initializers.ContainsKey(name);

    public NumericTensor Constant(string name) => NumericTensor.Read(Outline.Initializers[name]);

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

    /// <summary>Writes a model that has the same inputs, and returns one of the inner tensors as doubles. Thread-safe.</summary>
    public byte[] CutAt(string tensor)
    {
        using var file = new MemoryStream();
        lock (_lock)
        {
            Outline.Model.Without(field => field.Message is OnnxMessage.Graph).Write(file);
            CutGraph(tensor).In(ModelProto.GraphFieldNumber).Write(file);
        }
        AddedFields.DefaultOpset(Outline).Write(file);
        return file.ToArray();
    }

    private FilePiece CutGraph(string tensor)
    {
        var nodes = AncestorsOf(tensor, _ => false);
        HashSet<string> needed = [.. nodes.SelectMany(node => node.Inputs), .. Outline.Inputs];
        OnnxField[] kept =
        [
            .. Outline.Nodes.Where(nodes.Contains).Select(node => node.Source),
            .. needed.Where(IsConstant).Select(name => Outline.Initializers[name].Source),
            .. Outline
                .Model.Fields(ModelProto.GraphFieldNumber)
                .SelectMany(graph => graph.Fields(GraphProto.InputFieldNumber)),
        ];

        return FilePiece.Join([
            FilePiece.Of(new GraphProto { Name = "encoder" }),
            .. kept.Select(field => field.Content.In(field.Number)),
            AddedFields.Cast(tensor, CutOutput, DataType.Double),
            AddedFields.Output(CutOutput, AddedFields.TensorType(DataType.Double)),
        ]);
    }
}
