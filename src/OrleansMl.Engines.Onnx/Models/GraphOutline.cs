using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Inference;
using OrleansMl.Core.OnnxFiles;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>Information from a model's main graph that ONNX Runtime does not expose.</summary>
internal sealed class GraphOutline
{
    private const int MaxKnown = 500;
    private readonly List<GraphNode> _nodes = [];
    private readonly HashSet<string> _shaped = [];
    private readonly List<string> _inputs = [];
    private readonly List<string> _outputs = [];
    private readonly Dictionary<string, GraphNode> _producers = [];
    private readonly Dictionary<string, long> _growths = [];
    private readonly Dictionary<string, OnnxTensor> _initializers = [];
    private readonly Dictionary<string, string> _sources = [];
    private readonly OutlineBudget _budget = new();
    private bool _importsMlOperators;

    private GraphOutline(OnnxField model) => Model = model;

    /// <summary>The whole file, which can be read only while it is open.</summary>
    public OnnxField Model { get; }

    /// <summary>The initializers by name, which can be read only while the file is open.</summary>
    public IReadOnlyDictionary<string, OnnxTensor> Initializers => _initializers;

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
        // The set ends the cycle of a malformed graph. Remembering the results keeps a long chain linear.
        HashSet<string> path = [];
        while (
            !_sources.ContainsKey(tensor)
            && ProducerOf(tensor) is { KeepsValues: true } node
            && path.Add(tensor)
        )
            tensor = node.Inputs[0];

        var source = _sources.GetValueOrDefault(tensor, tensor);
        foreach (var step in path)
            _sources[step] = source;
        return source;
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
    public static GraphOutline Read(string path)
    {
        using var file = File.OpenRead(path);
        return Read(OnnxField.ModelOf(file));
    }

    /// <exception cref="InvalidDataException">The file is malformed.</exception>
    public static GraphOutline Read(OnnxField model)
    {
        var outline = new GraphOutline(model);
        foreach (var field in model.Fields())
        {
            if (field.Message is OnnxMessage.Graph)
                outline.ReadGraph(field);
            else if (field.Message is OnnxMessage.OperatorSet)
                outline.ReadOpset(field);
            else if (field.Number == ModelProto.ProducerNameFieldNumber)
                outline.Producer = field.ReadText();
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

    private void ReadOpset(OnnxField opset)
    {
        var domain = opset[OperatorSetIdProto.DomainFieldNumber].ReadText();
        _importsMlOperators |= domain == "ai.onnx.ml";
        if (domain is "" or "ai.onnx")
            Opset = opset.ReadIntegers(OperatorSetIdProto.VersionFieldNumber).LastOrDefault(Opset);
    }

    private void ReadGraph(OnnxField graph)
    {
        foreach (var field in graph.Fields())
        {
            if (field.Number != GraphProto.ValueInfoFieldNumber)
                _budget.CountObject();

            if (field.Message is OnnxMessage.Node)
                _nodes.Add(new GraphNode(field, _budget));
            else if (field.Message is OnnxMessage.Tensor)
                ReadInitializer(new OnnxTensor(field));
            else if (field.Number == GraphProto.InputFieldNumber)
                HasDoubleInputs |= ReadValue(field, _inputs) is DataType.Double;
            else if (field.Number == GraphProto.OutputFieldNumber)
                ReadValue(field, _outputs);
        }
    }

    private void ReadInitializer(OnnxTensor tensor)
    {
        var type = tensor.Type;
        var name = tensor.Name;
        _initializers[name] = tensor;
        HasHalfWeights |= (DataType)type is DataType.Float16 or DataType.Bfloat16;
        if (OnnxSchema.BitsOf(type) is > 0 and < 32 and var bits)
            _growths[name] = tensor.Source.Length * (32 - bits) / bits;
    }

    /// <summary>Adds an input or output to a list, and returns its element type.</summary>
    private DataType ReadValue(OnnxField value, List<string> names)
    {
        var name = value[ValueInfoProto.NameFieldNumber].ReadText();
        var type = value[ValueInfoProto.TypeFieldNumber][TypeProto.TensorTypeFieldNumber];
        names.Add(name);
        if (type.Fields(TypeProto.Types.Tensor.ShapeFieldNumber).Any())
            _shaped.Add(name);
        return (DataType)type[TypeProto.Types.Tensor.ElemTypeFieldNumber].ReadInteger();
    }
}
