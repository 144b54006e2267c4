using System.Runtime.InteropServices;
using Google.Protobuf;
using OrleansMl.Core.Graphs.Ir;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Core.Graphs;

/// <summary>
/// Adds nodes and constants to a graph, and names their values. A repeated operation or constant is added only once, so the members
/// of an ensemble share their preprocessing. Generated names contain a slash, which no feature name can, so the two never collide.
/// </summary>
public sealed class GraphWriter(GraphProto graph)
{
    private readonly string _prefix = FreePrefix(graph);
    private readonly Dictionary<NodeProto, IReadOnlyList<string>> _outputs = [];
    private readonly Dictionary<TensorProto, string> _constants = [];

    /// <summary>Adds an operator with one output, and returns that output's name: the given one, or a generated one.</summary>
    public string Node(
        string operatorType,
        IReadOnlyList<string> inputs,
        IEnumerable<AttributeProto>? attributes = null,
        string? output = null,
        string domain = ""
    )
    {
        if (output is null)
            return Outputs(operatorType, inputs, attributes, count: 1, domain)[0];

        Add(Operation(operatorType, inputs, attributes, domain), [output]);
        return output;
    }

    /// <summary>Adds an operator, and returns the generated names of its outputs.</summary>
    public IReadOnlyList<string> Outputs(
        string operatorType,
        IReadOnlyList<string> inputs,
        IEnumerable<AttributeProto>? attributes,
        int count,
        string domain = ""
    )
    {
        var operation = Operation(operatorType, inputs, attributes, domain);
        if (_outputs.TryGetValue(operation, out var known))
            return known;

        var name = $"{_prefix}{operatorType.ToLowerInvariant()}/{graph.Node.Count}";
        string[] outputs = [name, .. Enumerable.Range(1, count - 1).Select(i => $"{name}/{i}")];
        Add(operation, outputs);
        _outputs[operation] = outputs;
        return outputs;
    }

    /// <summary>Adds weights, row-major, under their own name.</summary>
    public string Weights(string name, IReadOnlyList<long> shape, ReadOnlySpan<float> values) =>
        Named(name, Tensor(shape, DataType.Float, values));

    /// <summary>Adds a table of 32-bit indexes, row-major, under its own name.</summary>
    public string Indexes(string name, IReadOnlyList<long> shape, ReadOnlySpan<int> values) =>
        Named(name, Tensor(shape, DataType.Int32, values));

    /// <summary>Adds a constant of floats; an empty shape makes it a scalar.</summary>
    public string Floats(IReadOnlyList<long> shape, params ReadOnlySpan<float> values) =>
        Constant(Tensor(shape, DataType.Float, values));

    /// <summary>Adds a scalar constant in double precision.</summary>
    public string Double(double value) => Doubles([], [value]);

    /// <summary>Adds a constant in double precision.</summary>
    public string Doubles(IReadOnlyList<long> shape, ReadOnlySpan<double> values) =>
        Constant(Tensor(shape, DataType.Double, values));

    /// <summary>Adds a one-dimensional constant of integers.</summary>
    public string Integers(params ReadOnlySpan<long> values) =>
        Constant(Tensor([values.Length], DataType.Int64, values));

    /// <summary>Adds a one-dimensional constant of strings.</summary>
    public string Texts(IReadOnlyList<string> values) =>
        Constant(
            new TensorProto
            {
                DataType = (int)DataType.String,
                Dims = { values.Count },
                StringData = { values.Select(ByteString.CopyFromUtf8) },
            }
        );

    /// <summary>An attribute of one integer.</summary>
    public static AttributeProto Integer(string name, long value) =>
        new()
        {
            Name = name,
            Type = AttributeProto.Types.AttributeType.Int,
            I = value,
        };

    /// <summary>Creates a float attribute.</summary>
    public static AttributeProto Real(string name, float value) =>
        new()
        {
            Name = name,
            Type = AttributeProto.Types.AttributeType.Float,
            F = value,
        };

    /// <summary>An attribute of integers.</summary>
    public static AttributeProto IntegerList(string name, params IEnumerable<long> values)
    {
        var attribute = new AttributeProto
        {
            Name = name,
            Type = AttributeProto.Types.AttributeType.Ints,
        };
        attribute.Ints.AddRange(values);
        return attribute;
    }

    /// <summary>Creates a string attribute.</summary>
    public static AttributeProto Text(string name, string value) =>
        new()
        {
            Name = name,
            Type = AttributeProto.Types.AttributeType.String,
            S = ByteString.CopyFromUtf8(value),
        };

    /// <summary>Creates a string list attribute.</summary>
    public static AttributeProto TextList(string name, IEnumerable<string> values)
    {
        var attribute = new AttributeProto
        {
            Name = name,
            Type = AttributeProto.Types.AttributeType.Strings,
        };
        attribute.Strings.AddRange(values.Select(ByteString.CopyFromUtf8));
        return attribute;
    }

    /// <summary>Keeps generated names apart from those of a graph that already has nodes, such as an earlier fine-tuning's.</summary>
    private static string FreePrefix(GraphProto graph)
    {
        if (graph.Node.Count == 0)
            return "";

        var names = graph
            .Node.SelectMany(node => node.Output.Append(node.Name))
            .Concat(graph.Initializer.Select(tensor => tensor.Name));
        HashSet<string> taken = [.. names.Select(name => name.Split('/')[0])];
        return Enumerable
                .Range(1, int.MaxValue)
                .Select(i => $"orleansml{i}")
                .First(prefix => !taken.Contains(prefix)) + "/";
    }

    private static NodeProto Operation(
        string operatorType,
        IReadOnlyList<string> inputs,
        IEnumerable<AttributeProto>? attributes,
        string domain
    ) =>
        new()
        {
            OpType = operatorType,
            Domain = domain,
            Input = { inputs },
            Attribute = { attributes ?? [] },
        };

    private static TensorProto Tensor<T>(
        IReadOnlyList<long> shape,
        DataType type,
        ReadOnlySpan<T> values
    )
        where T : struct
    {
        if (!BitConverter.IsLittleEndian)
            throw new PlatformNotSupportedException(
                "ONNX export requires a little-endian machine."
            );

        return new TensorProto
        {
            DataType = (int)type,
            Dims = { shape },
            RawData = ByteString.CopyFrom(MemoryMarshal.AsBytes(values)),
        };
    }

    /// <summary>Adds a copy of the operation, which must stay unchanged because it is a dictionary key.</summary>
    private void Add(NodeProto operation, IReadOnlyList<string> outputs)
    {
        var node = Operation(
            operation.OpType,
            operation.Input,
            operation.Attribute,
            operation.Domain
        );
        node.Name = $"{_prefix}{operation.OpType}_{graph.Node.Count}";
        node.Output.AddRange(outputs);
        graph.Node.Add(node);
    }

    private string Named(string name, TensorProto tensor)
    {
        tensor.Name = name;
        graph.Initializer.Add(tensor);
        return name;
    }

    /// <summary>Adds an unnamed tensor as a constant.</summary>
    internal string Constant(TensorProto value)
    {
        if (_constants.TryGetValue(value, out var known))
            return known;

        var named = value.Clone();
        named.Name = $"{_prefix}constant/{graph.Initializer.Count}";
        graph.Initializer.Add(named);
        _constants[value] = named.Name;
        return named.Name;
    }
}
