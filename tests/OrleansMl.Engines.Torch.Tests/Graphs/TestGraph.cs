using Google.Protobuf;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Engines.Torch.Graphs;
using TorchSharp;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;
using Kind = OrleansMl.Core.Graphs.Ir.AttributeProto.Types.AttributeType;

namespace OrleansMl.Engines.Torch.Tests.Graphs;

/// <summary>Builds a small ONNX graph. Lists of names are separated by spaces, and <c>_</c> is an omitted input.</summary>
internal sealed class TestGraph
{
    private readonly Random _random = new(1);

    public TestGraph(string inputs = "x", string outputs = "y")
    {
        Graph.Input.AddRange(Names(inputs).Select(Declare));
        Graph.Output.AddRange(Names(outputs).Select(Declare));
    }

    public GraphProto Graph { get; } = new() { Name = "test" };

    public long Opset { get; init; } = 17;

    public ModelProto Proto =>
        new()
        {
            IrVersion = 8,
            OpsetImport = { new OperatorSetIdProto { Version = Opset } },
            Graph = Graph.Clone(),
        };

    /// <summary>Adds a node that is named after its first output.</summary>
    public TestGraph Node(
        string operation,
        string inputs,
        string outputs,
        params (string Name, object Value)[] attributes
    )
    {
        Graph.Node.Add(
            new NodeProto
            {
                OpType = operation,
                Name = Names(outputs)[0],
                Input = { Names(inputs) },
                Output = { Names(outputs) },
                Attribute = { attributes.Select(Attribute) },
            }
        );
        return this;
    }

    /// <summary>Adds an initializer with values from 0.1 to 0.6.</summary>
    public TestGraph Random(string name, params long[] shape) =>
        Add(
            TensorProtos.Floats(
                name,
                shape,
                [
                    .. Enumerable
                        .Range(0, (int)shape.Product())
                        .Select(_ => (_random.NextSingle() / 2) + 0.1f),
                ]
            )
        );

    public TestGraph Number(string name, float value) =>
        Add(TensorProtos.Floats(name, [], [value]));

    public TestGraph Integers(string name, params long[] values) =>
        Add(TensorProtos.Integers(name, values));

    public TestGraph Add(TensorProto tensor)
    {
        Graph.Initializer.Add(tensor);
        return this;
    }

    /// <summary>Loads some initializers as parameters that require gradients.</summary>
    public Dictionary<string, torch.Tensor> Parameters(string names) =>
        Graph
            .Initializer.Where(tensor => Names(names).Contains(tensor.Name))
            .ToDictionary(
                tensor => tensor.Name,
                tensor => GraphTensors.Load(OnnxModel.Of(Proto), tensor).requires_grad_()
            );

    public CompiledGraph Compile(
        Dictionary<string, torch.Tensor>? parameters = null,
        string inputs = "x",
        string outputs = "y"
    ) =>
        CompiledGraph.Compile(
            OnnxModel.Of(Proto),
            Names(inputs),
            Names(outputs),
            parameters ?? [],
            torch.CPU
        );

    private static string[] Names(string names) =>
        [
            .. names
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(name => name == "_" ? "" : name),
        ];

    private static ValueInfoProto Declare(string name) =>
        new()
        {
            Name = name,
            Type = new() { TensorType = new() { ElemType = (int)DataType.Float } },
        };

    private static AttributeProto Attribute((string Name, object Value) given)
    {
        AttributeProto attribute = given.Value switch
        {
            int value => new() { Type = Kind.Int, I = value },
            float value => new() { Type = Kind.Float, F = value },
            string value => new() { Type = Kind.String, S = ByteString.CopyFromUtf8(value) },
            int[] values => new()
            {
                Type = Kind.Ints,
                Ints = { values.Select(value => (long)value) },
            },
            string[] values => new()
            {
                Type = Kind.Strings,
                Strings = { values.Select(ByteString.CopyFromUtf8) },
            },
            TensorProto value => new() { Type = Kind.Tensor, T = value },
            _ => new() { Type = Kind.Graph, G = ((TestGraph)given.Value).Graph },
        };
        attribute.Name = given.Name;
        return attribute;
    }
}
