namespace OrleansMl.Core.OnnxFiles;

/// <summary>The type of the message that a field of an ONNX file contains.</summary>
public enum OnnxMessage
{
    /// <summary>A number, a string, or a message that no reader looks into.</summary>
    None,
    Model,
    Graph,
    Node,
    Attribute,
    Tensor,
    SparseTensor,
    Function,
    TrainingInfo,
    Value,
    Type,
    TensorType,
    Shape,
    Dimension,
    OperatorSet,
    Entry,
}
