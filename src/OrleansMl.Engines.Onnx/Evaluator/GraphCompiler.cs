using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Engines.Onnx.Evaluator.Trees;
using OrleansMl.Engines.Onnx.Models;
using OrleansMl.Engines.Onnx.Scores;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>
/// Translates a graph that ONNX Runtime has loaded into columns, one operator at a time. Operators that only arrange values leave no
/// work for a prediction. The message of a <see cref="NotSupportedException"/> is a noun phrase for the unsupported feature.
/// </summary>
internal sealed partial class GraphCompiler(GraphOutline graph, bool usesVectors)
{
    /// <summary>Bounds the elements of all tensors together, since they can repeat columns.</summary>
    private const int MaxElements = 16 * ColumnList.MaxColumns;

    private readonly ColumnList _columns = new();
    private readonly ProbeRows _probes = new();
    private readonly TreeCompiler _trees = new(usesVectors);
    private readonly Dictionary<string, ColumnTensor> _tensors = [];
    private long _elements;

    // The operator that is being translated.
    private GraphNode _node = null!;
    private NodeAttributes _attributes = null!;

    /// <summary>Returns the evaluator, and inputs to check it with. The graph's file must be open.</summary>
    /// <exception cref="NotSupportedException">The graph is not one that the evaluator can run.</exception>
    public (GraphEvaluator Evaluator, InferenceTensor[] Probe) Compile(
        ModelSignature signature,
        long maxOutputBytes
    )
    {
        // An unknown operator ends the attempt before any weights are read.
        List<Func<ColumnTensor[]>> translations =
        [
            .. graph.Nodes.Select(node => TranslationOf(node.Type)),
        ];
        if (Math.Max(signature.Inputs.Count, signature.Outputs.Count) > GraphEvaluator.MaxTensors)
            throw new NotSupportedException(
                $"more than {GraphEvaluator.MaxTensors:N0} inputs or outputs"
            );

        // Inputs of one datatype get adjacent slots, so that vectors can preprocess them.
        foreach (
            var input in signature.Inputs.OrderBy(input => input.Datatype, StringComparer.Ordinal)
        )
            _tensors[input.Name] = DeclareInput(input);
        foreach (var (node, translate) in graph.Nodes.Zip(translations))
        {
            _node = node;
            _attributes = new NodeAttributes(node);
            foreach (var (name, tensor) in node.Outputs.Zip(translate()))
                _tensors[name] = tensor;
        }

        var outputs = signature.Outputs.SelectMany(output => ColumnsOf(output.Name));
        var program = new RowProgram(_columns.All, outputs, usesVectors);
        var strings = _tensors.Values.Select(tensor => tensor.Strings).Distinct();
        var evaluator = new GraphEvaluator(
            program,
            [.. signature.Inputs.Select(input => new InputReader(input, _tensors[input.Name]))],
            [
                .. signature.Outputs.Select(output => new OutputWriter(
                    output,
                    _tensors[output.Name],
                    maxOutputBytes
                )),
            ]
        )
        {
            Bytes = program.Bytes + strings.Sum(table => table?.Bytes ?? 0),
        };
        return (
            evaluator,
            [.. signature.Inputs.Select(input => _probes.Create(input, _tensors[input.Name]))]
        );
    }

    private Func<ColumnTensor[]> TranslationOf(string type) =>
        type switch
        {
            "Identity" => () => [Input(0)],
            "Cast" => () => [Cast(Input(0))],
            "Add" or "Sum" => () => [Arithmetic(Operation.Add, Operation.AddIntegers)],
            "Sub" => () => [Arithmetic(Operation.Subtract, Operation.SubtractIntegers)],
            "Mul" => () => [Arithmetic(Operation.Multiply, Operation.MultiplyIntegers)],
            "Div" => () => [Arithmetic(Operation.Divide, Operation.DivideIntegers)],
            "Mod" => () => [Arithmetic(onNumbers: null, Operation.Modulo)],
            "Min" => () => [Arithmetic(Operation.Min, onIntegers: null)],
            "Max" => () => [Arithmetic(Operation.Max, onIntegers: null)],
            "Neg" => () => [MapSingles(Operation.Multiply, Input(0), Scalar(-1))],
            "Reciprocal" => () => [MapSingles(Operation.Divide, Scalar(1), Input(0))],
            "Exp" => () => [MapSingles(Operation.Exp, Input(0))],
            "Sigmoid" => () => [MapSingles(Operation.Sigmoid, Input(0))],
            "IsNaN" => () => [Test(Operation.IsNaN, Input(0))],
            "Equal" => () => [Test(Operation.EqualIntegers, Input(0), Input(1))],
            "Greater" => () => [Test(Operation.Greater, Input(0), Input(1))],
            "Less" => () => [Test(Operation.Greater, Input(1), Input(0))],
            "GreaterOrEqual" => () => [Test(Operation.GreaterOrEqual, Input(0), Input(1))],
            "Where" => () => [Map(Operation.Select, Input(1).Type, Input(0), Input(1), Input(2))],
            "Softmax" => () => [Softmax(Input(0))],
            "CumSum" => () => [CumulativeSum(Input(0))],
            "ArgMax" => () => [ArgMax(Input(0))],
            "Shape" => () => [ShapeOf(Input(0))],
            "Reshape" => () => [Reshape(Input(0), Input(1).ToIntegers())],
            "Concat" => () => [Concat(Inputs())],
            "Split" => () => Split(Input(0), Input(1).ToIntegers()),
            "Slice" => () => [Slice(Input(0))],
            "ConstantOfShape" => () => [Zeros(Input(0).ToIntegers())],
            "Expand" => () => [Expand(Input(0), Input(1).ToIntegers())],
            "Gather" => () =>
                [IsMatrix(_node.Inputs[0]) ? Embed(Input(1)) : Gather(Input(0), Input(1))],
            "LabelEncoder" => () => [EncodeLabels(Input(0))],
            "OneHot" => () => [OneHot(Input(0), Input(1).ToIntegers()[0])],
            "ScatterElements" => () => [MultiHot(Input(0), Input(1), Input(2))],
            "Gemm" => () => [Linear(Input(0))],
            "TreeEnsemble" => () => [TreeEnsemble(Input(0))],
            _ => throw new NotSupportedException($"the operator {type}"),
        };

    private ColumnTensor DeclareInput(TensorSignature input)
    {
        var type = input.Datatype switch
        {
            "FP32" => DataType.Float,
            "FP64" => DataType.Double,
            "INT64" => DataType.Int64,
            "BOOL" => DataType.Bool,
            "BYTES" => DataType.String,
            _ => DataType.Undefined,
        };
        if (
            type is DataType.Undefined
            || input
                is not {
                    Shape: [< 0, > 0 and <= ColumnList.MaxColumns and var width],
                    Optional: false,
                    Preprocessed: false
                }
        )
            throw new NotSupportedException($"the datatype or shape of the input '{input.Name}'");

        Column[] columns =
        [
            .. Enumerable.Range(0, (int)width).Select(_ => _columns.Compute(Operation.Input)),
        ];
        return new(type, [ColumnTensor.Rows, width], columns)
        {
            Strings = type is DataType.String ? new() : null,
        };
    }

    private Column[] ColumnsOf(string output) =>
        _tensors.GetValueOrDefault(output) is { HasRows: true } tensor
        && Array.TrueForAll(tensor.Columns, column => column.Operation is not Operation.Input)
            ? tensor.Columns
            : throw new NotSupportedException(
                $"the output '{output}', which is not computed from the inputs"
            );

    private ColumnTensor[] Inputs() => [.. Enumerable.Range(0, _node.Inputs.Count).Select(Input)];

    private ColumnTensor Input(int index)
    {
        Require(index < _node.Inputs.Count);
        var name = _node.Inputs[index];
        if (!_tensors.TryGetValue(name, out var tensor))
        {
            tensor = ReadConstant(Initializer(index));
            _tensors[name] = tensor;
        }
        CountElements(tensor.Columns.Length);
        return tensor;
    }

    private OnnxTensor Initializer(int index)
    {
        Require(graph.Initializers.TryGetValue(_node.Inputs[index], out var tensor));
        return tensor;
    }

    private ColumnTensor ReadConstant(OnnxTensor tensor)
    {
        var type = (DataType)tensor.Type;
        var strings = type is DataType.String ? new StringTable() : null;
        var columns = type switch
        {
            DataType.Float or DataType.Double => NumericTensor
                .Read(tensor)
                .Values.Select(_columns.Constant),
            DataType.Int64 => tensor
                .Data.SelectMany(data => MemoryMarshal.Cast<byte, long>(data.ReadBytes()).ToArray())
                .Select(_columns.Integer),
            DataType.String => tensor
                .Source.Fields(TensorProto.StringDataFieldNumber)
                .Select(text => _columns.Integer(strings!.Add(text.ReadBytes()))),
            _ => [],
        };
        var constant = new ColumnTensor(type, [.. tensor.Shape], [.. columns])
        {
            Strings = strings,
        };
        Require(constant is { Columns.Length: > 0, Shape: [] or [_] or [1, _] });
        return constant;
    }

    private bool IsMatrix(string name) =>
        graph.Initializers.TryGetValue(name, out var tensor) && tensor.Shape.Count() == 2;

    private ColumnTensor Embed(ColumnTensor indices)
    {
        Require(indices.Shape is [ColumnTensor.Rows] && _attributes.Number("axis", 0) == 0);
        var vectors = NumericTensor.Read(Initializer(0));
        CountElements(vectors.Values.Length);
        var (min, max) = indices.Columns[0].FindRange();
        Require(
            (DataType)Initializer(0).Type is DataType.Float && min >= 0 && max < vectors.Shape[0]
        );

        var width = (int)vectors.Shape[1];
        var layer = new EmbeddingLayer(vectors.Values, width);
        return new(
            DataType.Float,
            [ColumnTensor.Rows, width],
            _columns.Scores(layer, indices.Columns, width)
        );
    }

    private ColumnTensor Linear(ColumnTensor features)
    {
        Require(features is { Type: DataType.Float, Shape: [ColumnTensor.Rows, _] });
        Require(_attributes.Count == 1 && _attributes.Number("transB", 0) == 1);
        var weights = NumericTensor.Read(Initializer(1));
        CountElements(weights.Values.Length);
        var bias =
            _node.Inputs.Count > 2
                ? NumericTensor.Read(Initializer(2)).Values
                : new double[weights.Shape[0]];
        Require(weights.Shape.SequenceEqual([bias.Length, features.Columns.Length]));

        foreach (var feature in features.Columns)
            _probes.AddStandardized(feature);
        return features.WithColumns(
            LinearLayer.Add(_columns, features.Columns, weights.Values, bias, usesVectors)
        );
    }

    private ColumnTensor TreeEnsemble(ColumnTensor features)
    {
        Require(features is { Type: DataType.Double, Shape: [ColumnTensor.Rows, _] });
        Require(
            _attributes.Numbers("aggregate_function") is []
                && _attributes.Numbers("post_transform") is []
        );
        return features.WithColumns(_trees.Add(_columns, _probes, features.Columns, _attributes));
    }

    private void CountElements(long count)
    {
        _elements += count;
        if (_elements > MaxElements)
            throw new NotSupportedException(
                $"more than {MaxElements:N0} weights and intermediate values"
            );
    }

    private void Require([DoesNotReturnIf(false)] bool condition)
    {
        if (!condition)
            throw new NotSupportedException($"this model's use of the operator {_node.Type}");
    }
}
