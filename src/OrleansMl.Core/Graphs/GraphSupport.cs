using System.Collections.Frozen;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs;

/// <summary>Decides, without LibTorch, whether the graph interpreter can run a node.</summary>
public static class GraphSupport
{
    /// <summary>The supported operators of the standard domain. The interpreter has a function of each name.</summary>
    public static FrozenSet<string> Operators { get; } =
    [
        "Abs",
        "Acos",
        "Acosh",
        "Add",
        "And",
        "ArgMax",
        "ArgMin",
        "Asin",
        "Asinh",
        "Atan",
        "Atanh",
        "Attention",
        "AveragePool",
        "BatchNormalization",
        "Bernoulli",
        "BitwiseAnd",
        "BitwiseNot",
        "BitwiseOr",
        "BitwiseXor",
        "Cast",
        "CastLike",
        "Ceil",
        "Celu",
        "Clip",
        "Compress",
        "Concat",
        "ConcatFromSequence",
        "Constant",
        "ConstantOfShape",
        "Conv",
        "ConvTranspose",
        "Cos",
        "Cosh",
        "CumSum",
        "DepthToSpace",
        "Div",
        "Dropout",
        "Einsum",
        "Elu",
        "Equal",
        "Erf",
        "Exp",
        "Expand",
        "EyeLike",
        "Flatten",
        "Floor",
        "Gather",
        "GatherElements",
        "GatherND",
        "Gelu",
        "Gemm",
        "GlobalAveragePool",
        "GlobalMaxPool",
        "Greater",
        "GreaterOrEqual",
        "GridSample",
        "GroupNormalization",
        "GRU",
        "HardSigmoid",
        "HardSwish",
        "Identity",
        "If",
        "InstanceNormalization",
        "IsInf",
        "IsNaN",
        "LayerNormalization",
        "LeakyRelu",
        "Less",
        "LessOrEqual",
        "Log",
        "LogSoftmax",
        "Loop",
        "LpNormalization",
        "LRN",
        "LSTM",
        "MatMul",
        "Max",
        "MaxPool",
        "Mean",
        "Min",
        "Mish",
        "Mod",
        "Mul",
        "Neg",
        "NonZero",
        "Not",
        "OneHot",
        "Or",
        "Pad",
        "Pow",
        "PRelu",
        "RandomNormal",
        "RandomNormalLike",
        "RandomUniform",
        "RandomUniformLike",
        "Range",
        "Reciprocal",
        "ReduceL1",
        "ReduceL2",
        "ReduceLogSum",
        "ReduceLogSumExp",
        "ReduceMax",
        "ReduceMean",
        "ReduceMin",
        "ReduceProd",
        "ReduceSum",
        "ReduceSumSquare",
        "Relu",
        "Reshape",
        "Resize",
        "ReverseSequence",
        "RMSNormalization",
        "RNN",
        "RotaryEmbedding",
        "Round",
        "Scan",
        "ScatterElements",
        "ScatterND",
        "Selu",
        "SequenceAt",
        "SequenceConstruct",
        "SequenceEmpty",
        "SequenceInsert",
        "SequenceLength",
        "Shape",
        "Sigmoid",
        "Sign",
        "Sin",
        "Sinh",
        "Size",
        "Slice",
        "Softmax",
        "Softplus",
        "Softsign",
        "SpaceToDepth",
        "Split",
        "SplitToSequence",
        "Sqrt",
        "Squeeze",
        "Sub",
        "Sum",
        "Swish",
        "Tan",
        "Tanh",
        "ThresholdedRelu",
        "Tile",
        "TopK",
        "Transpose",
        "Trilu",
        "Unsqueeze",
        "Upsample",
        "Where",
        "Xor",
    ];

    /// <summary>Returns why a node or one of its subgraphs cannot be trained, as a clause that names the operator; null if it can.</summary>
    public static string? FindObstacle(NodeProto node) =>
        node.WithNested().Select(FindOwnObstacle).FirstOrDefault(found => found is not null);

    /// <summary>Returns why the interpreter cannot run a whole graph, as a clause; null if it can.</summary>
    public static string? FindObstacle(GraphProto graph) =>
        graph.Input.FirstOrDefault(input => !IsSupported(input.Type())) is { } input
            ? $"its input '{input.Name}' has the type {input.Type()}"
            : graph.Node.Select(FindObstacle).FirstOrDefault(found => found is not null);

    /// <summary>Returns whether the interpreter has tensors of an element type.</summary>
    public static bool IsSupported(DataType type) =>
        type.Size() > 0 && type is not (DataType.Uint16 or DataType.Uint32 or DataType.Uint64);

    private static string? FindOwnObstacle(NodeProto node)
    {
        if (node.Domain is not ("" or "ai.onnx") || !Operators.Contains(node.OpType))
            return $"{node.Describe()} is not supported";

        // Only opset 8 has this optional first input.
        if (
            node is { OpType: "Scan", Input: ["", ..] }
            || (node.OpType == "Scan" && node.Find("directions") is not null)
        )
            return $"{node.Describe()} is supported only from opset 9 on";

        return node.Attribute.FirstOrDefault(each => !IsSupported(node.OpType, each)) is { } found
            ? $"{node.Describe()} is not supported with {found.Name} = {Describe(found)}"
            : null;
    }

    private static bool IsSupported(string operation, AttributeProto attribute)
    {
        var text = attribute.S.ToStringUtf8();
        return (operation, attribute.Name) switch
        {
            (_, "to" or "dtype") => IsSupported((DataType)attribute.I),
            (_, "value") when attribute.T is { } tensor => IsSupported(tensor.Type()),
            (_, "auto_pad") => text is "" or "NOTSET" or "VALID" or "SAME_UPPER" or "SAME_LOWER",
            (_, "kernel_shape") => attribute.Ints.Count is >= 1 and <= 3,
            (_, "direction") => text is "forward" or "reverse" or "bidirectional",
            (_, "activations") => attribute.Strings.All(name => IsGate(name.ToStringUtf8())),
            (_, "reduction") => text is "none" or "add",
            ("Constant", "sparse_value" or "value_string" or "value_strings") => false,
            ("AveragePool", "dilations") => attribute.Ints.All(dilation => dilation == 1),
            ("BatchNormalization", "spatial") => attribute.I == 1,
            ("MaxPool", "storage_order") or ("LSTM", "input_forget") => attribute.I == 0,
            ("GridSample", "mode") => text is "linear" or "bilinear" or "nearest",
            ("Pad", "mode") => text is "constant" or "reflect" or "edge" or "wrap",
            ("Resize" or "Upsample", "mode") => text is "nearest" or "linear" or "cubic",
            ("Resize", "coordinate_transformation_mode") => text is not "tf_crop_and_resize",

            _ => true,
        };
    }

    private static bool IsGate(string activation) =>
        activation.ToUpperInvariant() is "SIGMOID" or "TANH" or "RELU" or "HARDSIGMOID";

    private static string Describe(AttributeProto attribute) =>
        attribute switch
        {
            { Name: "to" or "dtype" } => $"{(DataType)attribute.I}",
            { T: { } tensor } => $"a tensor of type {tensor.Type()}",
            { HasS: true } => $"'{attribute.S.ToStringUtf8()}'",
            { HasI: true } => $"{attribute.I}",
            { Strings.Count: > 0 } =>
                $"[{string.Join(", ", attribute.Strings.Select(text => text.ToStringUtf8()))}]",
            _ => $"[{string.Join(", ", attribute.Ints)}]",
        };
}
