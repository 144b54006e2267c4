using Google.Protobuf;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.GraphWriter;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Core.Quantization;

/// <summary>
/// Stores a graph's weights as INT8, using standard operators only. Large matrix products also quantize their input, with one scale per
/// row: <c>DynamicQuantizeLinear</c> has one per batch, which would make a prediction depend on other callers' rows.
/// </summary>
public sealed class GraphQuantizer
{
    private const int MinElements = 1_024;

    /// <summary>A channel's scale takes 4 bytes, so shorter channels would save little.</summary>
    private const int MinChannelLength = 8;

    /// <summary>In a narrower product, quantizing the input costs more time than integer arithmetic saves.</summary>
    private const int MinIntegerSide = 128;

    /// <summary>Without VNNI, x86 adds pairs of products in 16 bits with saturation. 2 × 255 × 64 still fits.</summary>
    private const int ProductLimit = 64;

    /// <summary>Longer sums could overflow 32 bits.</summary>
    private const int MaxIntegerDepth = int.MaxValue / (byte.MaxValue * ProductLimit);

    private const int BroadcastOpset = 7;
    private const int IntegerOpset = 11;
    private const int AxesInputOpset = 18;

    private readonly OnnxModel _model;
    private readonly GraphIndex _index;
    private readonly GraphWriter _graph;
    private readonly HashSet<string> _inputs;
    private readonly HashSet<string> _features;
    private readonly List<string> _warnings = [];

    private GraphQuantizer(OnnxModel model, HashSet<string> inputs)
    {
        _model = model;
        _index = new(model.Graph);
        _graph = new(model.Graph);
        _inputs = inputs;
        _features = FindFeatures(model.Graph);
    }

    /// <summary>Quantizes a model in place. Its inputs, outputs and metadata stay the same, and the result is deterministic.</summary>
    /// <returns>A warning for each first layer that no longer responds properly to some of its inputs.</returns>
    /// <exception cref="InvalidDataException">The model cannot be quantized. The message is a clause about the model.</exception>
    public static IReadOnlyList<string> Quantize(
        OnnxModel model,
        ModelSignature signature,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(signature);
        if (model.Opset is > 0 and < BroadcastOpset)
            throw new InvalidDataException(
                $"it uses opset {model.Opset}, but at least {BroadcastOpset} is required."
            );

        var graph = model.Graph;
        HashSet<string> inputs = [.. signature.Inputs.Select(input => input.Name)];
        var quantizer = new GraphQuantizer(model, inputs);
        var isChanged = false;
        foreach (var node in graph.Node.Where(node => node.Domain is "" or "ai.onnx").ToList())
        {
            cancellationToken.ThrowIfCancellationRequested();
            isChanged |= quantizer.TryRewrite(node);
        }
        if (!isChanged)
            throw new InvalidDataException(
                $"it has no dense layer, convolution or embedding table with at least {MinElements:N0} constant FP32 weights."
            );

        // Before IR version 4, every initializer had to be listed as an input.
        model.Proto.IrVersion = Math.Max(model.Proto.IrVersion, 4);
        graph.Input.RemoveWhere(input =>
            !inputs.Contains(input.Name) && quantizer._index.InitializerOf(input.Name) is not null
        );
        graph.KeepOnly([
            .. graph.Output.Concat(graph.Input).Select(value => value.Name),
            .. StoredLoss.FindInputs(model),
        ]);
        return quantizer._warnings;
    }

    /// <summary>Returns the tensors that carry the caller's numbers before any layer has mixed or looked them up.</summary>
    private HashSet<string> FindFeatures(GraphProto graph)
    {
        HashSet<string> features = [.. _inputs];
        foreach (var node in _index.NodesFor(graph.Output.Select(output => output.Name)))
        {
            var carried = node.OpType switch
            {
                "MatMul" or "Gemm" or "Conv" or "ConvTranspose" or "Shape" => [],
                "Gather" => node.Input.Take(1),
                _ => node.Input,
            };
            if (carried.Any(features.Contains))
                features.UnionWith(node.Output);
        }
        return features;
    }

    private bool TryRewrite(NodeProto node) =>
        node.OpType switch
        {
            "MatMul" => TryMultiplyIntegers(node) || TryStoreIntegers(node, ^1),
            "Gemm" => TryMultiplyIntegers(node)
                || TryStoreIntegers(node, node.Integer("transB") == 0 ? 1 : 0),
            "Conv" => TryStoreIntegers(node, 0),
            "ConvTranspose" => TryStoreIntegers(node, 1),
            "Gather" when node.Integer("axis") == 0 => TryGatherIntegers(node),
            _ => false,
        };

    /// <summary>Shrinks only the file: the runtime converts the weights back to FP32 when it loads the model.</summary>
    private bool TryStoreIntegers(NodeProto node, Index axis)
    {
        if (
            Read(node.Input[1]) is not { } weights
            || Store(node, weights, axis, sbyte.MaxValue) is not var (values, scales)
        )
            return false;

        node.Input[1] = _graph.Node("Mul", [ToFloat(values), scales]);
        return true;
    }

    /// <summary>Converts only the rows that are looked up, so the table stays small in memory too.</summary>
    private bool TryGatherIntegers(NodeProto node)
    {
        if (
            Read(node.Input[0]) is not { } table
            || Store(node, table, 0, sbyte.MaxValue) is not var (values, scales)
        )
            return false;

        var rows = node.Input[1];
        Replace(
            node,
            "Mul",
            ToFloat(_graph.Node("Gather", [values, rows])),
            _graph.Node("Gather", [scales, rows])
        );
        return true;
    }

    private bool TryMultiplyIntegers(NodeProto node)
    {
        var isPlain =
            node.Integer("transA") == 0
            && node.Find("alpha")?.F is null or 1
            && node.Find("beta")?.F is null or 1;
        if (_model.Opset < IntegerOpset || !isPlain)
            return false;
        if (
            Read(node.Input[1], isTransposed: node.Integer("transB") != 0)
                is not {
                    Shape: [>= MinIntegerSide and <= MaxIntegerDepth, >= MinIntegerSide]
                } weights
            || Store(node, weights, 1, ProductLimit) is not var (values, scales)
        )
            return false;

        var x = node.Input[0];
        var rowScales = RowScales(x);
        var zero = Constant(DataType.Uint8, [], [128]);
        var integers = _graph.Node(
            "QuantizeLinear",
            [_graph.Node("Div", [x, rowScales]), _graph.Floats([], 1), zero]
        );
        var product = _graph.Node(
            "Mul",
            [ToFloat(_graph.Node("MatMulInteger", [integers, values, zero])), scales]
        );
        if (node.Input is [_, _, { Length: > 0 } bias])
            Replace(node, "Add", _graph.Node("Mul", [product, rowScales]), bias);
        else
            Replace(node, "Mul", product, rowScales);
        return true;
    }

    /// <summary>The step that maps each row into [−127, 127]. It is positive for a row of zeros.</summary>
    private string RowScales(string x)
    {
        var step = _graph.Node(
            "Div",
            [Reduce("ReduceMax", _graph.Node("Abs", [x])), _graph.Floats([], sbyte.MaxValue)]
        );

        // ReduceMax may skip a NaN, which would then become an ordinary number. This term is NaN for such a row, and otherwise 0.
        var invalid = _graph.Node("Mul", [Reduce("ReduceMean", x), _graph.Floats([], 0)]);
        return _graph.Node("Add", [_graph.Node("Add", [step, invalid]), _graph.Floats([], 1e-30f)]);
    }

    private string Reduce(string type, string x) =>
        _model.Opset >= AxesInputOpset
            ? _graph.Node(type, [x, _graph.Integers(-1)])
            : _graph.Node(type, [x], [IntegerList("axes", -1)]);

    /// <summary>Reads constant FP32 weights, also through the <c>Identity</c> and <c>Transpose</c> nodes that exporters leave.</summary>
    private Weights? Read(string name, bool isTransposed = false)
    {
        var needsMatrix = isTransposed;
        while (_index.ProducerOf(name) is { OpType: "Identity" or "Transpose" } producer)
        {
            needsMatrix |= producer.OpType == "Transpose";
            isTransposed ^=
                producer.OpType == "Transpose" && producer.Find("perm")?.Ints is null or [1, 0];
            name = producer.Input[0];
        }

        if (_inputs.Contains(name) || _index.InitializerOf(name) is not { Dims.Count: >= 2 } tensor)
            return null;
        if (
            tensor.Type() is not DataType.Float
            || tensor.Elements() < MinElements
            || (needsMatrix && tensor.Dims.Count > 2)
        )
            return null;

        var values = _model.ReadFloats(tensor);
        if (!isTransposed)
            return new Weights(values, [.. tensor.Dims]);

        var rows = tensor.Dims[0];
        var columns = tensor.Dims[1];
        var transposed = new float[values.Length];
        for (var i = 0; i < values.Length; i++)
            transposed[(i % columns * rows) + (i / columns)] = values[i];
        return new Weights(transposed, [columns, rows]);
    }

    /// <summary>Adds the integers, and scales that broadcast over them. The writer stores shared weights once.</summary>
    private (string Values, string Scales)? Store(
        NodeProto node,
        Weights weights,
        Index channels,
        int limit
    )
    {
        var (values, shape) = weights;
        var axis = channels.GetOffset(shape.Length);
        if (
            values.Length / shape[axis] < MinChannelLength
            || Int8Weights.Of(values, shape, axis, limit) is not { } quantized
        )
            return null;

        if (
            shape.Length == 2
            && node.OpType is ("MatMul" or "Gemm")
            && _features.Contains(node.Input[0])
            && quantized.FindLostInputs(values, axis) is [var first, ..] lost
        )
            _warnings.Add(
                $"The predictions may be far off: the weights of {lost.Count:N0} of the {shape[1 - axis]:N0} inputs of {node.Describe()} round to zero or nearly so, beginning with the input at index {first}. This happens if some inputs have much larger values than others. Compare the versions on a dataset before you serve this one, or train with scaled inputs."
            );

        return (
            Constant(DataType.Int8, shape, quantized.Values),
            _graph.Floats([shape[axis], .. shape.Skip(axis + 1).Select(_ => 1L)], quantized.Scales)
        );
    }

    private string Constant(DataType type, long[] shape, byte[] values) =>
        _graph.Constant(
            new TensorProto
            {
                DataType = (int)type,
                Dims = { shape },
                RawData = UnsafeByteOperations.UnsafeWrap(values),
            }
        );

    private string ToFloat(string x) =>
        _graph.Node("Cast", [x], [Integer("to", (long)DataType.Float)]);

    /// <summary>Turns a node into another operator with the same output.</summary>
    private static void Replace(NodeProto node, string type, params string[] inputs)
    {
        node.OpType = type;
        node.Attribute.Clear();
        node.Input.Clear();
        node.Input.AddRange(inputs);
    }

    private sealed record Weights(float[] Values, long[] Shape);
}
