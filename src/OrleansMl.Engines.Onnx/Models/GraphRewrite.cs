using OrleansMl.Core.Protobuf;
using static OrleansMl.Core.Protobuf.ProtobufWriter;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>The changes that make a converter's graph servable: no ZipMap, and no locale that a machine may lack.</summary>
internal sealed class GraphRewrite
{
    /// <summary>Built into the C library, and it changes the case of the same letters as the locales of most languages.</summary>
    public const string PortableLocale = "C.UTF-8";

    private const string DefaultLocale = "en_US.UTF-8";
    private const int AddedOpset = 13;
    private const int FirstOpsetWithCast = 6;
    private const int FloatType = 1;
    private const int Int64Type = 7;
    private const int StringType = 8;
    private const int IntegerAttribute = 2;
    private const int StringAttribute = 3;

    private readonly GraphOutline _graph;

    public GraphRewrite(GraphOutline graph)
    {
        _graph = graph;
        ZipMaps = ZipMapOutput.Find(graph);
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

    /// <summary>Writes the rewritten model.</summary>
    /// <param name="model">The original file.</param>
    /// <param name="target">The new file.</param>
    /// <param name="keepZipMaps">Whether to change only what keeps the original from loading, to get a model to compare with.</param>
    public void Write(ReadOnlySpan<byte> model, string target, bool keepZipMaps)
    {
        using var output = new FileStream(target, FileMode.CreateNew, FileAccess.Write);
        var nodes = 0;
        var fields = new ProtobufReader(model);
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.ModelGraph && fields.HasContent)
                WriteGraph(fields.Content, output, keepZipMaps, ref nodes);
            else
                output.Write(model[fields.Start..fields.End]);
        }

        // CatBoost's files import only the ai.onnx.ml operators.
        if (_graph.Opset == 0)
            output.Write(
                Message(
                    OnnxFields.ModelOpset,
                    [
                        .. Text(OnnxFields.OpsetDomain, ""),
                        .. Integer(OnnxFields.OpsetVersion, AddedOpset),
                    ]
                )
            );
    }

    // The locale is replaced even where this machine has it, because another silo may not. Turkish and Azerbaijani have their own case rules.
    private static bool NeedsLocale(GraphNode node) =>
        OperatingSystem.IsLinux()
        && node.Type == "StringNormalizer"
        && (node.Locale ?? DefaultLocale).Split('_', '.', '-')[0]
            is not ("" or "C" or "POSIX" or "tr" or "az");

    private void WriteGraph(
        ReadOnlySpan<byte> graph,
        FileStream output,
        bool keepZipMaps,
        ref int nodes
    )
    {
        // The graph's length precedes it, and its weights are not copied into memory.
        List<FilePiece> pieces = [];
        var fields = new ProtobufReader(graph);
        while (fields.Read())
        {
            var replacement = fields.Field switch
            {
                OnnxFields.GraphNode => RewriteNode(
                    _graph.Nodes[nodes++],
                    fields.Content,
                    keepZipMaps
                ),
                OnnxFields.GraphOutput => RewriteOutput(fields.Content, keepZipMaps),
                OnnxFields.GraphValueInfo when IsDictionary(fields.Content) => [],
                _ => null,
            };
            var length = replacement?.Length ?? fields.End - fields.Start;
            pieces.Add(new FilePiece(null, fields.Start, length, replacement));
        }

        output.Write(Head(OnnxFields.ModelGraph, pieces.Sum(piece => piece.Length)));
        foreach (var piece in pieces)
            output.Write(piece.Literal ?? graph.Slice((int)piece.Offset, (int)piece.Length));
    }

    private bool IsDictionary(ReadOnlySpan<byte> value)
    {
        var name = ProtobufReader.FindText(value, OnnxFields.ValueName);
        return ZipMaps.Any(zipMap => zipMap.Name == name);
    }

    private byte[]? RewriteNode(GraphNode node, ReadOnlySpan<byte> content, bool keepZipMaps)
    {
        if (NeedsLocale(node))
            return Message(
                OnnxFields.GraphNode,
                [.. Without(content, "locale"), .. LocaleAttribute()]
            );
        if (!ZipMaps.Any(zipMap => zipMap.Node == node))
            return null;
        if (!keepZipMaps)
            return ToFloat(node.Inputs[0], node.Outputs[0]);

        var floats = $"{node.Outputs[0]}.float";
        return
        [
            .. ToFloat(node.Inputs[0], floats),
            .. Message(
                OnnxFields.GraphNode,
                [.. Text(OnnxFields.NodeInput, floats), .. Without(content, null)]
            ),
        ];
    }

    // A ZipMap is defined for 32-bit floats only, although converters also feed it doubles.
    private byte[] ToFloat(string input, string output)
    {
        byte[] ends =
        [
            .. Text(OnnxFields.NodeInput, input),
            .. Text(OnnxFields.NodeOutput, output),
        ];
        if (_graph.Opset is > 0 and < FirstOpsetWithCast)
            return Message(
                OnnxFields.GraphNode,
                [.. ends, .. Text(OnnxFields.NodeType, "Identity")]
            );

        var to = Attribute("to", IntegerAttribute, Integer(OnnxFields.AttributeInt, FloatType));
        return Message(
            OnnxFields.GraphNode,
            [.. ends, .. Text(OnnxFields.NodeType, "Cast"), .. to]
        );
    }

    private byte[]? RewriteOutput(ReadOnlySpan<byte> value, bool keepZipMaps)
    {
        var name = ProtobufReader.FindText(value, OnnxFields.ValueName);
        if (ZipMaps.FirstOrDefault(output => output.Name == name) is not { Node: var node } zipMap)
            return null;

        var type = keepZipMaps
            ? DictionariesType(node.HasStringClasses)
            : MatrixType(node.Classes.Count);
        return Message(
            OnnxFields.GraphOutput,
            [.. Text(OnnxFields.ValueName, zipMap.Name), .. Message(OnnxFields.ValueType, type)]
        );
    }

    private static byte[] MatrixType(int columns)
    {
        byte[] shape =
        [
            .. Message(OnnxFields.ShapeDimension, []),
            .. Message(OnnxFields.ShapeDimension, Integer(OnnxFields.DimensionSize, columns)),
        ];
        return Message(
            OnnxFields.TypeTensor,
            [
                .. Integer(OnnxFields.TensorTypeElement, FloatType),
                .. Message(OnnxFields.TensorTypeShape, shape),
            ]
        );
    }

    private static byte[] DictionariesType(bool hasStringKeys)
    {
        var score = Message(
            OnnxFields.TypeTensor,
            Integer(OnnxFields.TensorTypeElement, FloatType)
        );
        var map = Message(
            OnnxFields.TypeMap,
            [
                .. Integer(OnnxFields.MapKey, hasStringKeys ? StringType : Int64Type),
                .. Message(OnnxFields.MapValue, score),
            ]
        );
        return Message(OnnxFields.TypeSequence, Message(OnnxFields.SequenceElement, map));
    }

    private static byte[] LocaleAttribute() =>
        Attribute("locale", StringAttribute, Text(OnnxFields.AttributeString, PortableLocale));

    private static byte[] Attribute(string name, int type, byte[] value) =>
        Message(
            OnnxFields.NodeAttribute,
            [
                .. Text(OnnxFields.AttributeName, name),
                .. value,
                .. Integer(OnnxFields.AttributeType, type),
            ]
        );

    /// <summary>Copies a node without an attribute or, if none is named, without its inputs.</summary>
    private static List<byte> Without(ReadOnlySpan<byte> node, string? attribute)
    {
        List<byte> kept = [];
        var fields = new ProtobufReader(node);
        while (fields.Read())
        {
            var isDropped = attribute is null
                ? fields.Field == OnnxFields.NodeInput
                : fields.Field == OnnxFields.NodeAttribute
                    && ProtobufReader.FindText(fields.Content, OnnxFields.AttributeName)
                        == attribute;
            if (!isDropped)
                kept.AddRange(node[fields.Start..fields.End]);
        }
        return kept;
    }
}
