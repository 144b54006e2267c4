using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Core.Protobuf;
using static OrleansMl.Core.Graphs.Ir.AttributeProto.Types;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>The fields that rewrites add to an imported model.</summary>
internal static class AddedFields
{
    private const int AddedOpset = 13;

    /// <summary>Imports the default operator set if a model lacks it, as CatBoost's do.</summary>
    public static FilePiece DefaultOpset(GraphOutline graph) =>
        graph.Opset != 0
            ? FilePiece.Empty
            : FilePiece
                .Of([
                    .. ProtobufWriter.Text(OperatorSetIdProto.DomainFieldNumber, ""),
                    .. ProtobufWriter.Integer(OperatorSetIdProto.VersionFieldNumber, AddedOpset),
                ])
                .In(ModelProto.OpsetImportFieldNumber);

    /// <summary>Returns a node that casts a tensor or, without a type, copies it.</summary>
    public static FilePiece Cast(string input, string output, DataType? type)
    {
        var node = new NodeProto
        {
            Input = { input },
            Output = { output },
            OpType = type is null ? "Identity" : "Cast",
        };
        if (type is { } to)
            node.Attribute.Add(
                new AttributeProto
                {
                    Name = "to",
                    I = (long)to,
                    Type = AttributeType.Int,
                }
            );
        return FilePiece.Of(node).In(GraphProto.NodeFieldNumber);
    }

    /// <summary>Declares a graph's output.</summary>
    public static FilePiece Output(string name, FilePiece type) =>
        FilePiece
            .Join(
                FilePiece.Of(new ValueInfoProto { Name = name }),
                type.In(ValueInfoProto.TypeFieldNumber)
            )
            .In(GraphProto.OutputFieldNumber);

    public static FilePiece TensorType(DataType element, TensorShapeProto? shape = null) =>
        FilePiece.Of(
            new TypeProto
            {
                TensorType = new() { ElemType = (int)element, Shape = shape },
            }
        );
}
