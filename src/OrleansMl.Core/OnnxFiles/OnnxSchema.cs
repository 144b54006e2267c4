using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.OnnxFiles.OnnxMessage;

namespace OrleansMl.Core.OnnxFiles;

/// <summary>The nesting of ONNX's messages, and the sizes of its element types.</summary>
public static class OnnxSchema
{
    // The numbers of the fields that our onnx.proto omits.
    private const int ModelTrainingInfo = 20;
    private const int TrainingInitialization = 1;
    private const int TrainingAlgorithm = 2;
    private const int FunctionNode = 7;
    private const int FunctionAttributeProto = 11;
    private const int GraphSparseInitializer = 15;
    private const int AttributeTensors = 10;
    private const int AttributeGraphs = 11;
    private const int AttributeSparseTensor = 22;
    private const int AttributeSparseTensors = 23;
    private const int SparseValues = 1;
    private const int SparseIndices = 2;

    /// <summary>Returns the bits per element of a tensor's type; 0 if they vary.</summary>
    public static int BitsOf(long type) =>
        type switch
        {
            2 or 3 or 9 or 17 or 18 or 19 or 20 or 24 => 8, // uint8, int8, bool, float8 variants
            4 or 5 or 10 or 16 => 16, // uint16, int16, float16, bfloat16
            1 or 6 or 12 => 32, // float, int32, uint32
            7 or 11 or 13 or 14 => 64, // int64, double, uint64, complex64
            15 => 128, // complex128
            21 or 22 or 23 => 4, // uint4, int4, float4
            _ => 0,
        };

    /// <summary>Returns the message in a field, including those that can hold tensors but that our <c>onnx.proto</c> omits.</summary>
    internal static OnnxMessage ChildOf(OnnxMessage parent, int field) =>
        (parent, field) switch
        {
            (Model, ModelTrainingInfo) => TrainingInfo,
            (Model, ModelProto.FunctionsFieldNumber) => Function,
            (TrainingInfo, TrainingInitialization or TrainingAlgorithm)
            or (OnnxMessage.Attribute, AttributeGraphs) => Graph,
            (Function, FunctionNode) => Node,
            (Function, FunctionAttributeProto) => OnnxMessage.Attribute,
            (Graph, GraphSparseInitializer)
            or (OnnxMessage.Attribute, AttributeSparseTensor or AttributeSparseTensors) =>
                SparseTensor,
            (SparseTensor, SparseValues or SparseIndices)
            or (OnnxMessage.Attribute, AttributeTensors) => Tensor,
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
