using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.OnnxFiles.OnnxMessage;

namespace OrleansMl.Core.OnnxFiles;

/// <summary>The nesting of ONNX's messages, and the sizes of its element types.</summary>
public static class OnnxSchema
{
    /// <summary>Returns the bits per element of a tensor's type; 0 if they vary.</summary>
    public static int BitsOf(long type) =>
        type switch
        {
            2 or 3 or 9 or 17 or 18 or 19 or 20 or 24 => 8,
            4 or 5 or 10 or 16 => 16,
            1 or 6 or 12 => 32,
            7 or 11 or 13 or 14 => 64,
            15 => 128,
            21 or 22 or 23 => 4,
            _ => 0,
        };

    /// <summary>Returns the message in a field, including those that can hold tensors but that our <c>onnx.proto</c> omits.</summary>
    internal static OnnxMessage ChildOf(OnnxMessage parent, int field) =>
        (parent, field) switch
        {
            (Model, 20) => TrainingInfo,
            (Model, ModelProto.FunctionsFieldNumber) => Function,
            (TrainingInfo, 1 or 2) or (OnnxMessage.Attribute, 11) => Graph,
            (Function, 7) => Node,
            (Function, 11) => OnnxMessage.Attribute,
            (Graph, 15) or (OnnxMessage.Attribute, 22 or 23) => SparseTensor,
            (SparseTensor, 1 or 2) or (OnnxMessage.Attribute, 10) => Tensor,
            _ => DeclaredChildOf(parent, field),
        };

    /// <summary>Returns the message in a field that our <c>onnx.proto</c> declares.</summary>
    internal static OnnxMessage DeclaredChildOf(OnnxMessage parent, int field) =>
        (parent, field) switch
        {
            (Model, ModelProto.GraphFieldNumber) => Graph,
            (Model, ModelProto.OpsetImportFieldNumber) => OperatorSet,
            (Model, ModelProto.MetadataPropsFieldNumber) => Entry,
            (Graph, GraphProto.NodeFieldNumber) => Node,
            (Graph, GraphProto.InitializerFieldNumber) => Tensor,
            (Graph, >= GraphProto.InputFieldNumber and <= GraphProto.ValueInfoFieldNumber) => Value,
            (Node, NodeProto.AttributeFieldNumber) => OnnxMessage.Attribute,
            (Node, NodeProto.MetadataPropsFieldNumber) => Entry,
            (OnnxMessage.Attribute, AttributeProto.TFieldNumber) => Tensor,
            (OnnxMessage.Attribute, AttributeProto.GFieldNumber) => Graph,
            (Tensor, TensorProto.ExternalDataFieldNumber) => Entry,
            (Value, ValueInfoProto.TypeFieldNumber) => OnnxMessage.Type,
            (OnnxMessage.Type, TypeProto.TensorTypeFieldNumber) => TensorType,
            (TensorType, TypeProto.Types.Tensor.ShapeFieldNumber) => Shape,
            (Shape, TensorShapeProto.DimFieldNumber) => Dimension,
            _ => None,
        };
}
