using Google.Protobuf;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Core.Protobuf;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>The changes that make a converter's graph servable: no ZipMap, and no locale that a machine may lack.</summary>
internal sealed class GraphRewrite
{
    /// <summary>Built into the C library, and it changes the case of the same letters as the locales of most languages.</summary>
    public const string PortableLocale = "C.UTF-8";

    private const string DefaultLocale = "en_US.UTF-8";
    private const int FirstOpsetWithCast = 6;

    // The fields of sequence and map types, which our onnx.proto omits.
    private const int SequenceField = 4;
    private const int MapField = 5;
    private const int ElementField = 1;
    private const int KeyField = 1;
    private const int ValueField = 2;

    private readonly GraphOutline _graph;
    private readonly ILookup<string, ZipMapOutput> _zipMapsByName;
    private readonly HashSet<GraphNode> _zipMapNodes;

    public GraphRewrite(GraphOutline graph)
    {
        _graph = graph;
        ZipMaps = ZipMapOutput.Find(graph);
        _zipMapsByName = ZipMaps.ToLookup(zipMap => zipMap.Name);
        _zipMapNodes = [.. ZipMaps.Select(zipMap => zipMap.Node)];
        Locale = graph
            .Nodes.Where(NeedsLocale)
            .Select(node => node.Locale ?? DefaultLocale)
            .FirstOrDefault();
    }

    /// <summary>The outputs that become matrices.</summary>
    public IReadOnlyList<ZipMapOutput> ZipMaps { get; }

    /// <summary>The locale that is replaced; null: none.</summary>
    public string? Locale { get; }

    public bool IsNeeded => ZipMaps.Count > 0 || Locale is not null;

    /// <summary>Writes the rewritten model. The original file must still be open.</summary>
    /// <param name="target">The new file.</param>
    /// <param name="keepZipMaps">Whether to change only what keeps the original from loading, to get a model to compare with.</param>
    public void Write(string target, bool keepZipMaps)
    {
        var nodes = _graph.Nodes.ToDictionary(node => node.Source.Offset);
        var model = _graph.Model.Edit(field =>
            field.Message is OnnxMessage.Graph ? field.Edit(Replace)?.In(field.Number) : null
        );

        using var output = new FileStream(target, FileMode.CreateNew, FileAccess.Write);
        FilePiece
            .Join(model ?? _graph.Model.Content, AddedFields.DefaultOpset(_graph))
            .Write(output);

        FilePiece? Replace(OnnxField field) =>
            field switch
            {
                { Message: OnnxMessage.Node } => RewriteNode(nodes[field.Offset], keepZipMaps),
                { Number: GraphProto.OutputFieldNumber } => RewriteOutput(field, keepZipMaps),
                { Number: GraphProto.ValueInfoFieldNumber } when FindZipMap(field) is not null =>
                    FilePiece.Empty,
                _ => null,
            };
    }

    // The locale is replaced even where this machine has it, because another silo may not. Turkish and Azerbaijani have their own case rules.
    private static bool NeedsLocale(GraphNode node) =>
        OperatingSystem.IsLinux()
        && node.Type == "StringNormalizer"
        && (node.Locale ?? DefaultLocale).Split('_', '.', '-')[0]
            is not ("" or "C" or "POSIX" or "tr" or "az");

    private ZipMapOutput? FindZipMap(OnnxField value)
    {
        var name = value[ValueInfoProto.NameFieldNumber].ReadText();
        return _zipMapsByName[name].FirstOrDefault();
    }

    private FilePiece? RewriteNode(GraphNode node, bool keepZipMaps)
    {
        if (NeedsLocale(node))
            return WithPortableLocale(node.Source).In(GraphProto.NodeFieldNumber);
        if (!_zipMapNodes.Contains(node))
            return null;
        if (!keepZipMaps)
            return ToFloat(node.Inputs[0], node.Outputs[0]);

        var floats = $"{node.Outputs[0]}.float";
        var rewired = FilePiece.Join(
            FilePiece.Of(new NodeProto { Input = { floats } }),
            node.Source.Without(field => field.Number == NodeProto.InputFieldNumber)
        );
        return FilePiece.Join(
            ToFloat(node.Inputs[0], floats),
            rewired.In(GraphProto.NodeFieldNumber)
        );
    }

    // A ZipMap is defined for 32-bit floats only, although converters also feed it doubles.
    private FilePiece ToFloat(string input, string output) =>
        AddedFields.Cast(
            input,
            output,
            _graph.Opset is > 0 and < FirstOpsetWithCast ? null : DataType.Float
        );

    private FilePiece? RewriteOutput(OnnxField value, bool keepZipMaps) =>
        FindZipMap(value) is var (name, node)
            ? AddedFields.Output(
                name,
                keepZipMaps
                    ? DictionariesType(node.HasStringClasses)
                    : MatrixType(node.Classes.Count)
            )
            : null;

    private static FilePiece MatrixType(int columns)
    {
        var shape = new TensorShapeProto();
        shape.Dim.AddRange([new(), new() { DimValue = columns }]);
        return AddedFields.TensorType(DataType.Float, shape);
    }

    private static FilePiece DictionariesType(bool hasStringKeys)
    {
        var key = hasStringKeys ? DataType.String : DataType.Int64;
        var map = FilePiece.Join(
            FilePiece.Of(ProtobufWriter.Integer(KeyField, (long)key)),
            AddedFields.TensorType(DataType.Float).In(ValueField)
        );
        return map.In(MapField).In(ElementField).In(SequenceField);
    }

    private static FilePiece WithPortableLocale(OnnxField node)
    {
        var locale = new AttributeProto
        {
            Name = "locale",
            S = ByteString.CopyFromUtf8(PortableLocale),
            Type = AttributeProto.Types.AttributeType.String,
        };
        var rest = node.Without(field =>
            field.Message is OnnxMessage.Attribute
            && field[AttributeProto.NameFieldNumber].ReadText() == locale.Name
        );
        return FilePiece.Join(rest, FilePiece.Of(locale).In(NodeProto.AttributeFieldNumber));
    }
}
