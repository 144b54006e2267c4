using System.Text;
using OrleansMl.Core.Protobuf;
using OrleansMl.Core.Serving;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>Information from a model's main graph that ONNX Runtime does not expose.</summary>
internal sealed class GraphOutline
{
    private const int MaxKnown = 500;
    private const ulong DoubleType = 11;
    private const ulong HalfType = 10;
    private const ulong BrainFloatType = 16;
    private readonly List<GraphNode> _nodes = [];
    private readonly HashSet<string> _shaped = [];
    private readonly List<string> _inputs = [];
    private readonly List<string> _outputs = [];
    private readonly Dictionary<string, GraphNode> _producers = [];
    private readonly Dictionary<string, long> _growths = [];
    private bool _importsMlOperators;

    private GraphOutline() { }

    /// <summary>The nodes, in the file's order.</summary>
    public IReadOnlyList<GraphNode> Nodes => _nodes;

    /// <summary>The names of the graph's inputs.</summary>
    public IReadOnlyList<string> Inputs => _inputs;

    /// <summary>Whether an input holds 64-bit floats.</summary>
    public bool HasDoubleInputs { get; private set; }

    /// <summary>Whether an initializer holds 16-bit floats.</summary>
    public bool HasHalfWeights { get; private set; }

    /// <summary>The bytes that the weights gain when the runtime folds their casts, assuming that each yields 32 bits.</summary>
    public long Expansion =>
        _nodes
            .Where(node => node is { Type: "Cast", Inputs.Count: 1 })
            .Select(node => SourceOf(node.Inputs[0]))
            .Distinct()
            .Sum(_growths.GetValueOrDefault);

    /// <summary>The names of the graph's outputs.</summary>
    public IReadOnlyList<string> Outputs => _outputs;

    /// <summary>The tool that wrote the file.</summary>
    public string Producer { get; private set; } = "";

    /// <summary>The version of the default operator set; 0 if the file does not import it.</summary>
    public long Opset { get; private set; }

    /// <summary>Whether the model is a converted scikit-learn estimator, tree ensemble or the like, as opposed to a neural network's export.</summary>
    public bool IsTabular => _importsMlOperators || Producer == "skl2onnx";

    /// <summary>The metadata used for probing.</summary>
    public ModelFileMetadata Facts =>
        new(
            [.. _nodes.SelectMany(node => node.Texts).Take(MaxKnown)],
            [.. _nodes.SelectMany(node => node.Integers).Take(MaxKnown)],
            _nodes
                .Find(node => node.Type is "DynamicQuantizeLinear" or "DynamicQuantizeMatMul")
                ?.Type
        )
        {
            Categories = FindCategories(),
        };

    /// <summary>Returns the tensor whose values another one holds, in whatever shape or type.</summary>
    public string SourceOf(string tensor)
    {
        // The bound ends the cycle of a malformed graph.
        for (
            var steps = 0;
            steps < _nodes.Count && ProducerOf(tensor) is { KeepsValues: true } node;
            steps++
        )
            tensor = node.Inputs[0];
        return tensor;
    }

    /// <summary>Returns the node that computes a tensor; null for an input or a constant.</summary>
    public GraphNode? ProducerOf(string tensor) => _producers.GetValueOrDefault(tensor);

    /// <summary>Checks whether the file declares a shape, including a scalar shape, for an input or output.</summary>
    public bool HasShape(string tensor) => _shaped.Contains(tensor);

    /// <summary>Checks whether an input reaches an operator that handles missing values.</summary>
    public bool TakesMissing(string input)
    {
        var reached = new HashSet<string>() { input };
        // Nodes are in topological order.
        foreach (var node in _nodes)
        {
            if (!node.Inputs.Exists(reached.Contains))
                continue;
            // CatBoost's trees send NaN down the false branch by design, so no node marks it.
            if (node.TakesMissing || Producer == "CatBoost")
                return true;
            if (node.PassesOn)
                reached.UnionWith(node.Outputs);
        }
        return false;
    }

    /// <exception cref="InvalidDataException">The file is malformed.</exception>
    public static GraphOutline Read(ReadOnlySpan<byte> model)
    {
        var outline = new GraphOutline();
        var fields = new ProtobufReader(model);
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.ModelGraph && fields.HasContent)
                outline.ReadGraph(fields.Content);
            else if (fields.Field == OnnxFields.ModelProducer)
                outline.Producer = Encoding.UTF8.GetString(fields.Content);
            else if (fields.Field == OnnxFields.ModelOpset)
                outline.ReadOpset(fields.Content);
        }

        foreach (var node in outline._nodes)
            node.Outputs.ForEach(output => outline._producers.TryAdd(output, node));
        return outline;
    }

    private Dictionary<string, IReadOnlyList<string>> FindCategories()
    {
        Dictionary<string, IReadOnlyList<string>> found = [];
        foreach (
            var node in _nodes.Where(node => node is { Type: "OneHotEncoder", Inputs.Count: 1 })
        )
        {
            var source = SourceOf(node.Inputs[0]);
            List<string> categories = [.. node.Texts, .. node.Integers.Select(value => $"{value}")];
            if (categories.Count > 0 && _inputs.Contains(source))
                found.TryAdd(source, categories);
        }
        return found;
    }

    private void ReadOpset(ReadOnlySpan<byte> opset)
    {
        var domain = ProtobufReader.FindText(opset, OnnxFields.OpsetDomain);
        _importsMlOperators |= domain == "ai.onnx.ml";
        var fields = new ProtobufReader(opset);
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.OpsetVersion && domain is "" or "ai.onnx")
                Opset = (long)fields.Number;
        }
    }

    private void ReadGraph(ReadOnlySpan<byte> graph)
    {
        var fields = new ProtobufReader(graph);
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.GraphNode)
                _nodes.Add(GraphNode.Read(fields.Content));
            else if (fields.Field == OnnxFields.GraphInitializer)
                ReadInitializer(fields.Content);
            else if (fields.Field == OnnxFields.GraphInput)
                ReadInput(fields.Content);
            else if (fields.Field == OnnxFields.GraphOutput)
                ReadValue(fields.Content, _outputs);
        }
    }

    private void ReadInitializer(ReadOnlySpan<byte> tensor)
    {
        var fields = new ProtobufReader(tensor);
        while (fields.Read())
        {
            if (fields.Field != OnnxFields.TensorType)
                continue;

            HasHalfWeights |= fields.Number is HalfType or BrainFloatType;
            if (OnnxFields.BitsOf(fields.Number) is > 0 and < 32 and var bits)
                _growths[ProtobufReader.FindText(tensor, OnnxFields.TensorName)] =
                    (long)tensor.Length * (32 - bits) / bits;
        }
    }

    private void ReadInput(ReadOnlySpan<byte> value)
    {
        ReadValue(value, _inputs);
        var type = ProtobufReader.Find(
            ProtobufReader.Find(value, OnnxFields.ValueType),
            OnnxFields.TypeTensor
        );
        var fields = new ProtobufReader(type);
        while (fields.Read())
            HasDoubleInputs |=
                fields is { Field: OnnxFields.TensorTypeElement, Number: DoubleType };
    }

    private void ReadValue(ReadOnlySpan<byte> value, List<string> names)
    {
        names.Add(ProtobufReader.FindText(value, OnnxFields.ValueName));
        if (Shaped(value) is { } name)
            _shaped.Add(name);
    }

    // The name of an input or output whose type has a shape.
    private static string? Shaped(ReadOnlySpan<byte> value)
    {
        string? name = null;
        var isShaped = false;
        var fields = new ProtobufReader(value);
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.ValueName)
                name = Encoding.UTF8.GetString(fields.Content);
            else if (fields.Field == OnnxFields.ValueType)
                isShaped = Has(fields.Content, OnnxFields.TypeTensor, OnnxFields.TensorTypeShape);
        }
        return isShaped ? name : null;
    }

    private static bool Has(ReadOnlySpan<byte> message, int field, int inner)
    {
        var fields = new ProtobufReader(message);
        while (fields.Read())
        {
            if (fields.Field != field || !fields.HasContent)
                continue;
            var inside = new ProtobufReader(fields.Content);
            while (inside.Read())
            {
                if (inside.Field == inner)
                    return true;
            }
        }
        return false;
    }
}
