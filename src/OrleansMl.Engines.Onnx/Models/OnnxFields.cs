namespace OrleansMl.Engines.Onnx.Models;

/// <summary>ONNX's field numbers.</summary>
internal static class OnnxFields
{
    public const int ModelProducer = 2;
    public const int ModelGraph = 7;
    public const int ModelOpset = 8;

    public const int OpsetDomain = 1;
    public const int OpsetVersion = 2;

    public const int GraphNode = 1;
    public const int GraphInitializer = 5;
    public const int GraphInput = 11;
    public const int GraphOutput = 12;
    public const int GraphValueInfo = 13;

    public const int NodeInput = 1;
    public const int NodeOutput = 2;
    public const int NodeType = 4;
    public const int NodeAttribute = 5;

    public const int AttributeName = 1;
    public const int AttributeInt = 3;
    public const int AttributeString = 4;
    public const int AttributeInts = 8;
    public const int AttributeStrings = 9;
    public const int AttributeType = 20;

    public const int TensorDimensions = 1;
    public const int TensorType = 2;
    public const int TensorInt32Data = 5;
    public const int TensorStringData = 6;
    public const int TensorInt64Data = 7;
    public const int TensorName = 8;
    public const int TensorRawData = 9;
    public const int TensorExternalData = 13;
    public const int TensorDataLocation = 14;

    public const int ValueName = 1;
    public const int ValueType = 2;
    public const int TypeTensor = 1;
    public const int TypeSequence = 4;
    public const int TypeMap = 5;
    public const int TensorTypeElement = 1;
    public const int TensorTypeShape = 2;
    public const int SequenceElement = 1;
    public const int MapKey = 1;
    public const int MapValue = 2;
    public const int ShapeDimension = 1;
    public const int DimensionSize = 1;

    public const int EntryKey = 1;
    public const int EntryValue = 2;

    /// <summary>The kind of message in a field.</summary>
    public static OnnxMessage Child(OnnxMessage parent, int field) =>
        (parent, field) switch
        {
            (OnnxMessage.Model, ModelGraph) => OnnxMessage.Graph,
            (OnnxMessage.Model, 20) => OnnxMessage.TrainingInfo,
            (OnnxMessage.Model, 25) => OnnxMessage.Function,
            (OnnxMessage.TrainingInfo, 1 or 2) => OnnxMessage.Graph,
            (OnnxMessage.Graph, GraphNode) => OnnxMessage.Node,
            (OnnxMessage.Graph, 5) => OnnxMessage.Tensor,
            (OnnxMessage.Graph, 15) => OnnxMessage.SparseTensor,
            (OnnxMessage.Function, 7) => OnnxMessage.Node,
            (OnnxMessage.Function, 11) => OnnxMessage.Attribute,
            (OnnxMessage.Node, NodeAttribute) => OnnxMessage.Attribute,
            (OnnxMessage.Attribute, 5 or 10) => OnnxMessage.Tensor,
            (OnnxMessage.Attribute, 6 or 11) => OnnxMessage.Graph,
            (OnnxMessage.Attribute, 22 or 23) => OnnxMessage.SparseTensor,
            (OnnxMessage.SparseTensor, 1 or 2) => OnnxMessage.Tensor,
            _ => OnnxMessage.Other,
        };

    /// <summary>Returns the bits per element for an ONNX type number; 0 if variable.</summary>
    public static int BitsOf(ulong type) =>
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
}
