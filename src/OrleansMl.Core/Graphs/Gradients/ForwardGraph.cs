using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs.Gradients;

/// <summary>A forward graph with the types and sample shapes of the tensors on its gradient path.</summary>
internal sealed class ForwardGraph
{
    private readonly OnnxModel _model;
    private readonly Dictionary<string, ProbedTensor> _tensors;

    public ForwardGraph(OnnxModel model, GradientPath path, GraphProbe probe)
    {
        _model = model;
        Path = path;
        Writer = new GraphWriter(model.Graph);
        _tensors = Graph
            .Initializer.DistinctBy(tensor => tensor.Name)
            .ToDictionary(
                tensor => tensor.Name,
                tensor => new ProbedTensor(tensor.Type(), tensor.Dims)
            );

        string[] names =
        [
            .. path
                .Nodes.Concat(
                    path.AllNodes.Where(node => node.OpType is "Dropout" or "BatchNormalization")
                )
                .SelectMany(node => node.Input.Concat(node.Output))
                .Union(path.Parameters)
                .Where(name =>
                    name.Length > 0
                    && !_tensors.ContainsKey(name)
                    && path.Index.ProducerOf(name) is not { OpType: "SplitToSequence" }
                ),
        ];
        foreach (var (name, tensor) in names.Zip(Probe(model, names, probe)))
            _tensors[name] = tensor;
    }

    public GraphProto Graph => _model.Graph;

    public GradientPath Path { get; }

    public GraphWriter Writer { get; }

    /// <summary>The outputs of the batch normalization nodes that use the batch's statistics.</summary>
    public HashSet<string> BatchNormalized { get; } = [];

    public Symbol this[string tensor] => new(Writer, tensor, _tensors[tensor].Type);

    /// <summary>Describes some tensors of a model for the sample batch.</summary>
    public static IReadOnlyList<ProbedTensor> Probe(
        OnnxModel model,
        IReadOnlyList<string> tensors,
        GraphProbe probe
    )
    {
        var copy = model.Clone();
        copy.Graph.KeepOnly(tensors);
        copy.Graph.Output.Clear();
        copy.Graph.ValueInfo.Clear();

        var inputs = copy.Graph.Input.ToLookup(input => input.Name);
        copy.Graph.Output.AddRange(
            tensors.Select(name =>
                inputs[name].FirstOrDefault() ?? new ValueInfoProto { Name = name }
            )
        );
        return probe(copy);
    }

    /// <summary>Returns a tensor's shape for the sample batch. Other batches have the same rank, but may have other sizes.</summary>
    public long[] SampleShapeOf(string tensor) => [.. _tensors[tensor].Shape];

    public bool HasFixedShape(string tensor) =>
        _tensors[tensor].Shape.Count == 0
        || Path.Parameters.Contains(tensor)
        || Path.Index.InitializerOf(tensor) is not null;

    public Symbol ShapeOf(string tensor) =>
        HasFixedShape(tensor) ? this[tensor].Vector(SampleShapeOf(tensor)) : this[tensor].Shape();

    public Symbol ZerosLike(string tensor) => this[tensor].Filled(ShapeOf(tensor), 0);

    /// <summary>Returns whether a tensor is known to be a constant whose elements all have one value.</summary>
    public bool IsFilledWith(string tensor, long value)
    {
        while (
            Path.Index.ProducerOf(tensor)
                is { OpType: "Identity" or "Reshape" or "Unsqueeze" } producer
        )
            tensor = producer.Input[0];

        if (
            Path.Parameters.Contains(tensor) || Path.Index.InitializerOf(tensor) is not { } constant
        )
            return false;

        return constant.Type() is DataType.Int64
            ? _model
                .ReadBytes(constant)
                .Chunk(sizeof(long))
                .All(bytes => BitConverter.ToInt64(bytes) == value)
            : constant.Type().IsFloat()
                && Array.TrueForAll(_model.ReadFloats(constant), element => element == value);
    }
}
