using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Engines.Onnx.Batches;

// The operators that read or change shapes.
internal sealed partial class DynamicBatchRewrite
{
    private static int Positive(long axis, int rank) => (int)(axis < 0 ? axis + rank : axis);

    /// <summary>Changes what a node computes, and keeps its name and output.</summary>
    private static void Become(NodeProto node, string type, params string[] inputs)
    {
        node.OpType = type;
        node.Attribute.Clear();
        node.Input.Clear();
        node.Input.AddRange(inputs);
    }

    /// <summary>
    /// Exporters mix computed sizes with constants. Reporting the original batch size keeps them consistent, so that whatever is built
    /// from them is handled like any other constant.
    /// </summary>
    private void FreezeShape(NodeProto node)
    {
        var shape = _trace.ShapeOf(node.Input[0]);
        if (node.OpType == "Size")
        {
            var size = _isStatic ? BatchAxis.Product(shape) : throw MixesRows(node);
            Become(node, "Identity", _edits.Constant([size], []));
            return;
        }

        var start = Math.Clamp(Positive(node.Integer("start"), shape.Length), 0, shape.Length);
        var last = Math.Min(node.Integer("end", shape.Length), shape.Length);
        var end = Math.Max(Positive(last, shape.Length), start);
        var axis = _batches[node.Input[0]].Axis;
        if (_isStatic)
            Become(node, "Identity", _edits.Constant(shape[start..end]));
        else if (start <= axis && axis < end)
        {
            var computed = _edits.Node("Shape", node.Input, [.. node.Attribute]);
            var original = _edits.Constant(shape[axis]);
            var frozen = _edits.WithEntry(computed, end - start, axis - start, original);
            Become(node, "Identity", frozen);
        }
    }

    private void FollowReshape(NodeProto node)
    {
        var data = node.Input[0];
        var shape = _trace.ShapeOf(node.Output[0]);
        var batch = OnlyFirst(node).AfterReshape(_trace.ShapeOf(data), shape, _batchSize)
            ?? throw MixesRows(node);
        var axis = batch.Axis;
        _batches[node.Output[0]] = batch;

        if (_isStatic)
        {
            long[] open = [.. shape[..axis], -1, .. shape[(axis + 1)..]];
            Become(node, "Reshape", data, _edits.Constant(open));
        }
        else if (node is not { OpType: "Reshape", Input: [_, var target] })
            throw MixesRows(node);
        else if (_trace.IntegersOf(node)[axis] > 0)
        {
            // The size may be the product of the batch size and an open length.
            var size = _edits.Node("Mul", [_edits.Slice(target, 0, axis, axis + 1), Rows]);
            var entry = _edits.Node("Div", [size, _edits.Constant(_batchSize)]);
            node.Input[1] = _edits.WithEntry(target, shape.Length, axis, entry);
        }
    }

    private void FollowRankChange(NodeProto node)
    {
        var batch = OnlyFirst(node);
        var shape = _trace.ShapeOf(node.Input[0]);
        if (node.OpType == "Flatten")
        {
            var cut = Positive(node.Integer("axis", 1), shape.Length);
            var (axis, end) = batch.Axis < cut ? (0, cut) : (1, shape.Length);
            var inner = batch.Inner * BatchAxis.Product(shape[(batch.Axis + 1)..end]);
            _batches[node.Output[0]] = new BatchAxis(axis, inner);
        }
        else if (node.OpType == "Unsqueeze")
        {
            var rank = RankOf(node.Output[0]);
            var kept = Enumerable.Range(0, rank).Except(AxesOf(node, rank));
            Pass(node, batch with { Axis = kept.ElementAt(batch.Axis) });
        }
        else if (AxesOf(node, shape.Length) is [_, ..] axes && !axes.Contains(batch.Axis))
            Pass(node, batch with { Axis = batch.Axis - axes.Count(axis => axis < batch.Axis) });
        else
        {
            // This Squeeze would also remove the batch of a request with one row.
            FollowReshape(node);
        }
    }

    private List<int> AxesOf(NodeProto node, int rank) =>
        [
            .. (node.Find("axes")?.Ints.ToArray() ?? _trace.IntegersOf(node)).Select(axis =>
                Positive(axis, rank)
            ),
        ];

    private BatchAxis FollowExpand(NodeProto node)
    {
        var batch = OnlyFirst(node);
        var rank = RankOf(node.Output[0]);
        var axis = batch.Axis + rank - RankOf(node.Input[0]);
        var length = (int)_trace.ShapeOf(node.Input[1])[0];
        if (_batchSize > 1 || _trace.ShapeOf(node.Output[0])[axis] > 1)
        {
            // A size of 1 leaves the axis as it is.
            var position = axis - (rank - length);
            if (position >= 0)
                node.Input[1] = _edits.WithEntry(
                    node.Input[1],
                    length,
                    position,
                    _edits.Constant(1)
                );
        }
        return batch with { Axis = axis };
    }

    private BatchAxis FollowResize(NodeProto node)
    {
        var batch = OnlyFirst(node);
        var shape = _trace.ShapeOf(node.Input[0]);
        if (node.Input is [_, _, _, { Length: > 0 } sizes] && node.Find("axes") is null)
            node.Input[3] = _edits.WithEntry(
                sizes,
                shape.Length,
                batch.Axis,
                Scaled(shape[batch.Axis])
            );
        return batch;
    }

    private void FollowGather(NodeProto node)
    {
        var data = node.Input[0];
        var indices = node.Input[1];
        var isPlain = node.OpType == "Gather";
        var axis = isPlain ? Positive(node.Integer("axis"), RankOf(data)) : 0;
        switch (Find(data), Find(indices))
        {
            case (null, { } batch) when node.Integer("batch_dims") == 0:
                Pass(node, batch with { Axis = axis + batch.Axis });
                break;
            case ({ } batch, null) when isPlain && batch.Axis != axis:
                var shift = batch.Axis > axis ? RankOf(indices) - 1 : 0;
                Pass(node, batch with { Axis = batch.Axis + shift });
                break;
            case ({ Axis: 0 } batch, _) when node.Integer("batch_dims") > 0:
                Join(node, (_, each) => each == 0 ? 0 : -1, broadcasts: false);
                Pass(node, batch);
                break;
            case ({ Axis: 0 }, null or { Axis: 0, Inner: 1 })
                when isPlain && axis == 0 && _trace.ShapeOf(indices).FirstOrDefault() == _batchSize:
                GatherFromFlattened(node);
                break;
            case ({ Axis: 0 } batch, null) when !isPlain && _isStatic && RankOf(indices) > 1:
                GatherWithinRows(node, batch);
                break;
            case ({ }, null) when isPlain && _trace.ShapeOf(data)[axis] == 1:
                // x[0] of a batch of one only removes an axis.
                FollowReshape(node);
                break;
            case ({ Axis: 0, Inner: 1 } batch, { Axis: 0, Inner: 1 }) when !isPlain:
                // In x[arange(batch), positions], the first coordinate is the row.
                node.Input[1] = _edits.Slice(indices, RankOf(indices) - 1, 1, int.MaxValue);
                node.Attribute.RemoveWhere(attribute => attribute.Name == "batch_dims");
                node.Attribute.Add(NodeAppender.Integer("batch_dims", 1));
                Pass(node, batch);
                break;
            default:
                throw MixesRows(node);
        }
    }

    /// <summary>
    /// The TorchScript exporter indexes several axes by flattening them and adding each row's offset to its indices. The first row's offset
    /// is 0, so its constants index any row on its own.
    /// </summary>
    private void GatherFromFlattened(NodeProto node)
    {
        var data = node.Input[0];
        var indices = node.Input[1];
        var apart = _edits.WithEntry([0, -1, .. _trace.ShapeOf(data)[1..]], 0, Rows);
        var rows = _edits.Node("Reshape", [data, apart]);
        if (_batches.ContainsKey(indices))
        {
            // A size of 0 copies the input's.
            var coordinates = _edits.Reshape(indices, [.. new long[RankOf(indices)], 1]);
            Become(node, "GatherND", rows, coordinates);
            node.Attribute.Add(NodeAppender.Integer("batch_dims", 1));
        }
        else
        {
            Become(
                node,
                "Gather",
                rows,
                _edits.Node("Gather", [indices, _edits.Constant([0], [])])
            );
            node.Attribute.Add(NodeAppender.Integer("axis", 1));
        }
        _batches[node.Output[0]] = new BatchAxis(0, 1);
    }

    /// <summary>Replaces constant coordinates that enumerate the rows, as in a transformer's mask, by the first row's offsets within each row.</summary>
    private void GatherWithinRows(NodeProto node, BatchAxis batch)
    {
        var shape = _trace.ShapeOf(node.Input[0]);
        var indexShape = _trace.ShapeOf(node.Input[1]);
        var depth = (int)indexShape[^1];
        var positions = indexShape[..^1];
        if (positions[0] != _batchSize || shape[0] != _batchSize * batch.Inner)
            throw MixesRows(node);

        long[] offsets =
        [
            .. _trace
                .IntegersOf(node)
                .Chunk(depth)
                .Take((int)BatchAxis.Product(positions[1..]))
                .Select(index =>
                    index
                        .Zip(shape, (at, size) => (At: at < 0 ? at + size : at, Size: size))
                        .Aggregate(0L, (offset, each) => offset * each.Size + each.At)
                ),
        ];
        var width = BatchAxis.Product(shape[..depth]) / _batchSize;
        var rows = _edits.Reshape(node.Input[0], [-1, width, .. shape[depth..]]);
        Become(node, "Gather", rows, _edits.Constant(offsets, positions[1..]));
        node.Attribute.Add(NodeAppender.Integer("axis", 1));
        _batches[node.Output[0]] = new BatchAxis(0, 1);
    }
}
