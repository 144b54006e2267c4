using System.Text.Json;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs;

/// <summary>
/// An ONNX model prepared for training: it computes in FP32, and each parameter is one FP32 initializer. Preparation is deterministic,
/// so a silo and a worker arrive at the same graph.
/// </summary>
public sealed class TrainableGraph
{
    /// <summary>The metadata key of a JSON object that lists every weight by initializer name, with whether it is trainable. It may list a running statistic, with whether it is updated.</summary>
    public const string ParametersKey = "orleansml.parameters";

    /// <summary>The most nodes of a trainable graph, not counting constants.</summary>
    public const int MaxNodes = 100_000;

    /// <summary>The oldest operator set that the interpreter runs.</summary>
    public const int MinOpset = 7;

    /// <summary>One ONNX file holds 2 GiB, of which the plan and the nodes of a task need a part.</summary>
    private const long MaxFileBytes = (2L << 30) - (16 << 20);

    /// <summary>From this version on, initializers need not be listed as inputs.</summary>
    private const int MinIrVersion = 4;

    /// <summary>Each output costs a pass over the graph.</summary>
    private const int MaxInspectedOutputs = 64;

    private readonly List<string> _doubtful;

    private TrainableGraph(OnnxModel model)
    {
        var graph = model.Graph;
        if (graph.Node.Count > MaxNodes)
            throw new InvalidDataException(
                $"it has {graph.Node.Count:N0} nodes, but at most {MaxNodes:N0} can be trained."
            );

        SubgraphWeights.Hoist(graph);
        LossOperators.Expand(model);
        HashSet<string> constants = [.. graph.Initializer.Select(tensor => tensor.Name)];
        graph.Input.RemoveWhere(input => constants.Contains(input.Name));
        model.Proto.IrVersion = Math.Max(model.Proto.IrVersion, MinIrVersion);
        WasHalfPrecision = WidenHalves(model);

        StandardizedWeights.Rewrite(model);

        var declared = ReadDeclared(model);
        if (declared is null)
        {
            NodeScopes.Restore(graph);
            MergedInitializers.Separate(model);
            TiedWeights.Reunite(model);
        }
        (Parameters, _doubtful) = ParameterFinder.Find(model, declared);
        NarrowDoubles(model, Parameters);
        Model = model;
        Index = new GraphIndex(graph);
    }

    /// <summary>The prepared model. Clone it before editing.</summary>
    public OnnxModel Model { get; }

    /// <summary>The index of its graph.</summary>
    public GraphIndex Index { get; }

    /// <summary>The weights and running statistics, in the order of the initializers.</summary>
    public IReadOnlyList<GraphParameter> Parameters { get; }

    /// <summary>Whether the file stores or computes FP16 or BF16 numbers.</summary>
    public bool WasHalfPrecision { get; }

    /// <summary>The names of the floating-point outputs, which are those that a loss can be computed from.</summary>
    public IReadOnlyList<string> FloatOutputs =>
        [
            .. Model
                .Graph.Output.Where(output => output.Type().IsFloat())
                .Select(output => output.Name),
        ];

    /// <summary>Reads and prepares a file, which must outlive the result.</summary>
    /// <exception cref="InvalidDataException">The file is malformed or too large. The message is a clause about the model.</exception>
    public static TrainableGraph Read(Func<Stream> open) => new(OnnxModel.Read(open));

    /// <summary>Prepares a model, which it edits in place.</summary>
    /// <exception cref="InvalidDataException">The model is malformed or too large.</exception>
    public static TrainableGraph Of(OnnxModel model) => new(model);

    /// <summary>Returns why no output of the model can be trained, as a clause; null if one can.</summary>
    public string? FindObstacle()
    {
        var obstacles = FloatOutputs
            .Take(MaxInspectedOutputs)
            .Select(output => FindObstacle([output]));
        if (FloatOutputs.Count > 0)
            return obstacles.Contains(value: null) ? null : obstacles.First();

        return Model
            .Graph.Node.Select(GraphSupport.FindObstacle)
            .FirstOrDefault(found => found is not null)
            ?? "it has no floating-point output";
    }

    /// <summary>Returns why the part of the graph that computes some tensors cannot be trained, as a clause; null if it can.</summary>
    public string? FindObstacle(IReadOnlyList<string> tensors)
    {
        var nodes = Index.NodesFor(tensors);
        if (
            nodes.Select(GraphSupport.FindObstacle).FirstOrDefault(found => found is not null) is
            { } obstacle
        )
            return obstacle;
        if (Model.Opset < MinOpset)
            return $"it uses opset {Model.Opset}, but training needs opset {MinOpset} or later";

        if (FindUnusableTensor(tensors) is { } unusable)
            return unusable;

        var sizes = InputsOf(tensors)
            .Select(input => input.Shape() is [var first, ..] ? first : -1);
        if (sizes.FirstOrDefault(size => size > 1) is > 1 and var batchSize)
            return $"its batch size is fixed at {batchSize}; export it with a dynamic batch dimension";

        return ParametersOf(tensors).Any(parameter => parameter.StatisticOf is null)
            ? null
            : "it has no weights";
    }

    /// <summary>Returns why a fine-tuned version would not fit into one ONNX file, as a clause; null if it fits.</summary>
    public string? FindSizeObstacle()
    {
        var bytes =
            Model.Proto.CalculateSize()
            + Model
                .Graph.Initializer.Where(tensor => StoredData.Of(tensor) is not null)
                .Sum(tensor =>
                    tensor.Dims.Aggregate((double)tensor.Type().Size(), (product, size) =>
                        product * size
                    )
                );
        return bytes > MaxFileBytes
            ? $"it takes {bytes:N0} bytes in FP32, but a fine-tuned version's ONNX file holds at most {MaxFileBytes:N0}"
            : null;
    }

    /// <summary>Returns the value for <see cref="ParametersKey"/>: the file's own list if it has one, and otherwise the weights that were found.</summary>
    public IDictionary<string, bool> ListWeights() =>
        ReadDeclared(Model)
        ?? Parameters
            .Where(parameter => parameter.StatisticOf is null || parameter.IsStandalone)
            .ToDictionary(parameter => parameter.Name, _ => true);

    /// <summary>Returns the parameters that some tensors depend on.</summary>
    public IReadOnlyList<GraphParameter> ParametersOf(IReadOnlyList<string> tensors)
    {
        var read = ReadBy(tensors);
        return [.. Parameters.Where(parameter => read.Contains(parameter.Name))];
    }

    /// <summary>Returns the constants behind some tensors that are neither known to be parameters, nor recognized as masks or tables.</summary>
    public IReadOnlyList<TensorProto> FindDoubtful(IReadOnlyList<string> tensors) =>
        [.. _doubtful.Where(ReadBy(tensors).Contains).Select(name => Index.InitializerOf(name)!)];

    /// <summary>Returns the graph inputs that some tensors depend on.</summary>
    public IReadOnlyList<ValueInfoProto> InputsOf(IReadOnlyList<string> tensors)
    {
        var read = ReadBy(tensors);
        return [.. Model.Graph.Input.Where(input => read.Contains(input.Name))];
    }

    private static Dictionary<string, bool>? ReadDeclared(OnnxModel model)
    {
        try
        {
            return model.FindMetadata(ParametersKey) is { } json
                ? JsonSerializer.Deserialize<Dictionary<string, bool>>(json)
                : null;
        }
        catch (JsonException error)
        {
            throw new InvalidDataException(
                $"its metadata '{ParametersKey}' is not a JSON object of booleans.",
                error
            );
        }
    }

    /// <summary>Small updates would vanish in 16-bit weights, so every 16-bit tensor becomes FP32.</summary>
    private static bool WidenHalves(OnnxModel model)
    {
        var graph = model.Graph;
        var nodes = graph.Node.SelectMany(OnnxNodes.WithNested).ToList();
        var tensors = graph
            .Initializer.Concat(graph.Node.SelectMany(OnnxNodes.NestedTensors))
            .Where(tensor => IsHalf(tensor.DataType))
            .ToList();
        var casts = nodes
            .SelectMany(node => node.Attribute)
            .Where(attribute => attribute.Name is "to" or "dtype" && IsHalf(attribute.I))
            .ToList();
        var values = nodes
            .SelectMany(OnnxNodes.Subgraphs)
            .Append(graph)
            .SelectMany(each => each.Input.Concat(each.Output).Concat(each.ValueInfo))
            .Where(value => IsHalf((long)value.Type()))
            .ToList();

        tensors.ForEach(model.ConvertToFloat);
        casts.ForEach(attribute => attribute.I = (long)DataType.Float);
        values.ForEach(value => value.Type.TensorType.ElemType = (int)DataType.Float);
        return tensors.Count + casts.Count + values.Count > 0;

        static bool IsHalf(long type) => (DataType)type is DataType.Float16 or DataType.Bfloat16;
    }

    /// <summary>Optimizers and checkpoints hold FP32, so a graph in double precision reads its parameters through a cast.</summary>
    private static void NarrowDoubles(OnnxModel model, IReadOnlyList<GraphParameter> parameters)
    {
        var index = new GraphIndex(model.Graph);
        foreach (var tensor in parameters.Select(parameter => index.InitializerOf(parameter.Name)!))
        {
            if (tensor.Type() is not DataType.Double)
                continue;

            var wide = $"{tensor.Name}/double";
            foreach (var (node, input) in index.DirectUsesOf(tensor.Name))
                node.Input[input] = wide;

            model.ConvertToFloat(tensor);
            model.Graph.ValueInfo.RemoveWhere(value => value.Name == tensor.Name);
            var to = new AttributeProto
            {
                Name = "to",
                Type = AttributeProto.Types.AttributeType.Int,
                I = (long)DataType.Double,
            };
            model.Graph.Node.Insert(
                0,
                new NodeProto
                {
                    OpType = "Cast",
                    Input = { tensor.Name },
                    Output = { wide },
                    Attribute = { to },
                }
            );
        }
    }

    /// <summary>Returns why a tensor that is needed cannot be loaded, as a clause; null if all can.</summary>
    private string? FindUnusableTensor(IReadOnlyList<string> tensors)
    {
        var inputs = Model.Graph.Input.ToLookup(input => input.Name, input => input.Type());
        foreach (var name in ReadBy(tensors).Where(name => Index.ProducerOf(name) is null))
        {
            var initializer = Index.InitializerOf(name);
            if (initializer is null && !inputs.Contains(name))
                return $"its tensor '{name}' is neither an input nor computed";

            var type = initializer?.Type() ?? inputs[name].First();
            if (!GraphSupport.IsSupported(type))
                return $"its tensor '{name}' has the element type {type}, which training does not support";
            if (initializer is not null)
                OnnxModel.LengthOf(initializer);
        }
        return null;
    }

    private HashSet<string> ReadBy(IReadOnlyList<string> tensors) =>
        [.. tensors, .. Index.NodesFor(tensors).SelectMany(OnnxNodes.AllInputs)];
}
