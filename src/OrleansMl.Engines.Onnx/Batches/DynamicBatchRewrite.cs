using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Serving.Importing;

namespace OrleansMl.Engines.Onnx.Batches;

/// <summary>
/// Makes a fixed batch size dynamic. It follows the batch from the inputs through every node, and replaces the constants into which the
/// exporter folded its size. The result is a candidate that must be compared with the original.
/// </summary>
internal sealed partial class DynamicBatchRewrite
{
    /// <summary>The metadata key of the most rows to compute at once.</summary>
    public const string RowsPerRunKey = "orleansml.rows_per_run";

    /// <summary>The largest intermediate tensor of a run. A request that ran row by row must not exhaust the memory now.</summary>
    private const long MaxRunElements = 1 << 24;

    /// <summary>The limit if inputs have open dimensions, so that the size of a row is unknown.</summary>
    private const long MaxOpenRows = 16;

    private readonly OnnxModel _model;
    private readonly GraphTrace _trace;
    private readonly NodeAppender _edits;
    private readonly long _batchSize;
    private readonly List<ValueInfoProto> _inputs;
    private readonly Dictionary<string, BatchAxis> _batches = [];

    /// <summary>Whether all shapes are fixed, so that the traced ones hold for every run.</summary>
    private readonly bool _isStatic;

    private string? _rows;

    private DynamicBatchRewrite(OnnxModel model, GraphTrace trace, long batchSize)
    {
        _model = model;
        _trace = trace;
        _edits = new NodeAppender(model);
        _batchSize = batchSize;
        HashSet<string> constants = [.. model.Graph.Initializer.Select(tensor => tensor.Name)];
        _inputs = [.. model.Graph.Input.Where(input => !constants.Contains(input.Name))];
        _isStatic = _inputs.TrueForAll(input => input.Shape()?.Contains(-1) == false);
    }

    /// <summary>A tensor of shape [1] that holds the number of rows.</summary>
    private string Rows => _rows ??= _edits.Slice(_edits.Node("Shape", [_inputs[0].Name]), 0, 0, 1);

    /// <summary>Edits the model. Initializers, metadata and the nodes that are still needed keep their names.</summary>
    /// <exception cref="InvalidDataException">The batch cannot be followed through the graph. The message is a clause.</exception>
    public static void Apply(OnnxModel model, GraphTrace trace, long batchSize) =>
        new DynamicBatchRewrite(model, trace, batchSize).Apply();

    private static InvalidDataException MixesRows(NodeProto node) =>
        new($"{node.Describe()} does not treat the first dimension as independent rows.");

    private void Apply()
    {
        var graph = _model.Graph;
        List<string> outputs = [.. graph.Output.Select(output => output.Name)];
        var nodes = new GraphIndex(graph).NodesFor(outputs);
        _inputs.ForEach(input => _batches[input.Name] = new BatchAxis(0, 1));

        graph.Node.Clear();
        foreach (var node in nodes)
        {
            if (node.AllInputs().Any(_batches.ContainsKey))
                Follow(node);
            graph.Node.Add(node);
        }

        if (outputs.Find(output => Find(output) != new BatchAxis(0, 1)) is { } other)
            throw new InvalidDataException(
                $"the first dimension of the output '{other}' is not the batch."
            );

        RemoveUnused(outputs);
        foreach (var value in graph.Input.Concat(graph.Output).Concat(graph.ValueInfo))
            OpenDeclaration(value);
        _model.SetMetadata(RowsPerRunKey, $"{RowsPerRun()}");
    }

    private void Follow(NodeProto node)
    {
        switch (node.Domain is "" or "ai.onnx" or "ai.onnx.ml" ? node.OpType : "")
        {
            case "Shape" or "Size":
                FreezeShape(node);
                break;
            case "Reshape":
                FollowReshape(node);
                break;
            case "Flatten" or "Squeeze" or "Unsqueeze":
                FollowRankChange(node);
                break;
            case "Gather" or "GatherND":
                FollowGather(node);
                break;
            case "LSTM" or "GRU" or "RNN":
                FollowRecurrent(node);
                break;
            case "CastLike" when Find(node.Input[0]) is null:
                break;
            default:
                Pass(node, FindOutputAxis(node));
                break;
        }
    }

    private BatchAxis? Find(string tensor) =>
        _batches.TryGetValue(tensor, out var batch) ? batch : null;

    private int RankOf(string tensor) => _trace.ShapeOf(tensor).Length;

    /// <summary>Returns the batch of a node's first input, which must be the only input with one.</summary>
    private BatchAxis OnlyFirst(NodeProto node) =>
        node.Input.Skip(1).Any(_batches.ContainsKey)
            ? throw MixesRows(node)
            : _batches[node.Input[0]];

    /// <summary>Records the outputs' batch for a node that neither merges nor splits its axis.</summary>
    private void Pass(NodeProto node, BatchAxis batch)
    {
        var source = node.Input.First(_batches.ContainsKey);
        var size = _trace.ShapeOf(source)[_batches[source].Axis];
        foreach (var output in node.Output.Where(name => name.Length > 0))
        {
            if (_trace.Has(output) && _trace.ShapeOf(output).ElementAtOrDefault(batch.Axis) != size)
                throw MixesRows(node);
            _batches[output] = batch;
        }
    }

    /// <summary>
    /// Makes a node's operands agree on the batch, and returns its place in the output. <paramref name="toOutput"/> maps an input and one
    /// of its axes to the output's axis, or to a negative number if the node consumes that axis.
    /// </summary>
    private BatchAxis Join(NodeProto node, Func<int, int, int> toOutput, bool broadcasts)
    {
        var inputs = node.Input.Index().Where(input => input.Item.Length > 0).ToList();
        var places = inputs
            .Where(input => _batches.ContainsKey(input.Item))
            .Select(input => (input.Index, Batch: _batches[input.Item]))
            .Select(input => input.Batch with { Axis = toOutput(input.Index, input.Batch.Axis) })
            .Distinct()
            .ToList();
        if (places is not [{ Axis: >= 0 } batch])
            throw MixesRows(node);

        foreach (var (i, constant) in inputs.Where(input => !_batches.ContainsKey(input.Item)))
        {
            var shape = _trace.ShapeOf(constant);
            var axis = Enumerable
                .Range(0, shape.Length)
                .FirstOrDefault(each => toOutput(i, each) == batch.Axis, -1);
            if (axis >= 0 && (shape[axis] > 1 || !broadcasts))
                node.Input[i] = Repeat(constant, batch with { Axis = axis }, broadcasts);
        }
        return batch;
    }

    /// <summary>Returns the first row of a constant that has the batch's size, repeated for each row of a request.</summary>
    private string Repeat(string constant, BatchAxis batch, bool broadcasts)
    {
        var shape = _trace.ShapeOf(constant);
        var axis = batch.Axis;
        if (shape[axis] == _batchSize)
            return broadcasts ? FirstRow(constant, axis) : RepeatRow(constant, shape.Length, axis);

        var outer = shape[axis] / (_batchSize * batch.Inner);
        long[] apart = [.. shape[..axis], outer, _batchSize, batch.Inner, .. shape[(axis + 1)..]];
        var repeated = RepeatRow(_edits.Reshape(constant, apart), apart.Length, axis + 1);
        return _edits.Reshape(repeated, [.. shape[..axis], -1, .. shape[(axis + 1)..]]);
    }

    private string FirstRow(string constant, int axis) =>
        _batchSize == 1 ? constant : _edits.Slice(constant, axis, 0, 1);

    private string RepeatRow(string constant, int rank, int axis)
    {
        var shape = _edits.WithEntry([.. Enumerable.Repeat(1L, rank)], axis, Rows);
        return _edits.Node("Expand", [FirstRow(constant, axis), shape]);
    }

    /// <summary>Returns a tensor of shape [1] with the size of an axis that had <paramref name="size"/> entries in the trace.</summary>
    private string Scaled(long size) =>
        size == _batchSize ? Rows : _edits.Node("Mul", [Rows, _edits.Constant(size / _batchSize)]);

    private void RemoveUnused(List<string> outputs)
    {
        var graph = _model.Graph;
        var needed = new GraphIndex(graph)
            .NodesFor(outputs)
            .ToHashSet<NodeProto>(ReferenceEqualityComparer.Instance);
        graph.Node.RemoveWhere(node => !needed.Contains(node));

        HashSet<string> read = [.. outputs, .. graph.Node.SelectMany(OnnxNodes.AllInputs)];
        graph.Initializer.RemoveWhere(tensor =>
            _model.Literals.Contains(tensor.Name) && !read.Contains(tensor.Name)
        );
        graph.ValueInfo.RemoveWhere(value => !read.Contains(value.Name));
    }

    private void OpenDeclaration(ValueInfoProto value)
    {
        if (
            Find(value.Name) is not { Axis: var axis }
            || value.Type?.TensorType?.Shape?.Dim is not { } sizes
            || axis >= sizes.Count
        )
            return;

        var isOwnAxis = !_trace.Has(value.Name) || _trace.ShapeOf(value.Name)[axis] == _batchSize;
        sizes[axis] = isOwnAxis ? new() { DimParam = MeasuredSignature.RowsDimension } : new();
    }

    private long RowsPerRun()
    {
        var largest = _batches
            .Keys.Where(_trace.Has)
            .Max(tensor => BatchAxis.Product(_trace.ShapeOf(tensor)));
        var rows = MaxRunElements * _batchSize / Math.Max(largest, 1);
        return Math.Clamp(rows, 1, _isStatic ? int.MaxValue : MaxOpenRows);
    }
}
