using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Operators that select or replace elements by index.</summary>
internal static class IndexOperators
{
    // A frozen table may be held in BF16.
    public static Tensor Gather(NodeCall op) =>
        op[0].requires_grad ? Select(op) : Select(op).Widened();

    public static Tensor GatherElements(NodeCall op) =>
        op[0].gather(op.Axis(0), ElementIndices(op));

    public static Tensor ScatterElements(NodeCall op)
    {
        var x = op[0].Widened();
        var updates = op[2].Widened();
        return op.Text("reduction", "none") == "add"
            ? x.scatter_add(op.Axis(0), ElementIndices(op), updates)
            : x.scatter(op.Axis(0), ElementIndices(op), updates);
    }

    public static Tensor GatherND(NodeCall op)
    {
        var (rows, positions) = AsRows(op, op[0], (int)op.Int("batch_dims"));
        return rows.index_select(0, positions.reshape(-1))
            .reshape([.. positions.shape, .. rows.shape[1..]]);
    }

    public static Tensor ScatterND(NodeCall op)
    {
        var (rows, positions) = AsRows(op, op[0].Widened(), batchAxes: 0);
        var updates = op[2].Widened().reshape([positions.numel(), .. rows.shape[1..]]);
        var result =
            op.Text("reduction", "none") == "add"
                ? rows.index_add(0, positions.reshape(-1), updates, 1)
                : rows.index_copy(0, positions.reshape(-1), updates);
        return result.reshape(op[0].shape);
    }

    public static Tensor NonZero(NodeCall op) => op[0].nonzero().t();

    public static Tensor Compress(NodeCall op)
    {
        var (x, axis) =
            op.Int("axis", long.MaxValue) == long.MaxValue
                ? (op[0].reshape(-1), 0)
                : (op[0], op.Axis(0));
        return x.index_select(
            axis,
            Resolve(op, op.Value(1).Tensor.nonzero().reshape(-1), x.shape[axis])
        );
    }

    public static Tensor OneHot(NodeCall op)
    {
        var indices = op[0].to(ScalarType.Int64);
        var depth = op.Integers(1)[0];
        var isHot = where(indices.lt(0), indices + depth, indices)
            .unsqueeze(-1)
            .eq(arange(depth, ScalarType.Int64, op.Device));
        return where(isHot, op[2][1], op[2][0]).movedim([-1], [op.Int("axis", -1)]);
    }

    public static Tensor ReverseSequence(NodeCall op)
    {
        var x = op[0];
        var time = op[0].Axis(op.Int("time_axis"));
        var size = x.shape[time];
        var lengths = Resolve(op, op.Value(1).Tensor, size + 1)
            .Along(x, x.Axis(op.Int("batch_axis", 1)));
        var steps = arange(size, ScalarType.Int64, op.Device).Along(x, time);
        return x.gather(time, where(steps.lt(lengths), lengths - steps - 1, steps).expand(x.shape));
    }

    private static Tensor Select(NodeCall op)
    {
        var x = op[0];
        var axis = op.Axis(0);
        var shape = x.shape;
        var padding = x.requires_grad ? op.Node.Source.PaddingIndex() : null;
        if (padding is null && op.IsNumber(1) && op.Value(1).Tensor.ndim == 0)
            return x.select(axis, op.Integers(1)[0]);

        var indices = Resolve(op, op.Value(1).Tensor, shape[axis]);
        var rows = x.index_select(axis, indices.reshape(-1));
        if (padding is { } row)
            rows = where(indices.reshape(-1).eq(row).Along(rows, 0), rows.detach(), rows);
        return rows.reshape([.. shape[..axis], .. indices.shape, .. shape[(axis + 1)..]]);
    }

    private static Tensor ElementIndices(NodeCall op) =>
        Resolve(op, op.Value(1).Tensor, op[0].shape[op.Axis(0)]);

    /// <summary>Merges the dimensions that index tuples address into one, and turns each tuple into a position in it.</summary>
    private static (Tensor Rows, Tensor Positions) AsRows(NodeCall op, Tensor x, int batchAxes)
    {
        var shape = x.shape;
        var tuples = op.Value(1).Tensor;
        var addressed = batchAxes + (int)tuples.shape[^1];
        var positions = arange(shape[..batchAxes].Product(), ScalarType.Int64, op.Device)
            .reshape([.. tuples.shape[..^1].Select((size, axis) => axis < batchAxes ? size : 1)]);
        for (var axis = batchAxes; axis < addressed; axis++)
            positions =
                (positions * shape[axis])
                + Resolve(op, tuples.select(-1, axis - batchAxes), shape[axis]);
        return (x.reshape([shape[..addressed].Product(), .. shape[addressed..]]), positions);
    }

    /// <summary>
    /// Checks indices, resolves negative ones and moves them to the node's device. Indices that are data make the host wait for the
    /// device here, because one that is out of range would leave a CUDA device unusable.
    /// </summary>
    internal static Tensor Resolve(NodeCall op, Tensor indices, long size)
    {
        indices = indices.to(ScalarType.Int64);
        if (indices.numel() > 0)
        {
            var range = stack([indices.min(), indices.max()]).cpu();
            var lowest = range[0].item<long>();
            var highest = range[1].item<long>();
            if (lowest < -size || highest >= size)
                throw new InvalidInputException(
                    $"The index {(highest >= size ? highest : lowest)} is out of range for a dimension of size {size}."
                );
            if (lowest < 0)
                indices = indices.remainder(size);
        }
        return indices.to(op.Device, non_blocking: true);
    }
}
