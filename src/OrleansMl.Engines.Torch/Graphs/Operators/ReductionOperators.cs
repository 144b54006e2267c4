using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Operators that reduce, accumulate or rank along axes.</summary>
internal static class ReductionOperators
{
    public static Tensor ReduceSum(NodeCall op) => Reduce(op, Total);

    public static Tensor ReduceSumSquare(NodeCall op) =>
        Reduce(op, (x, axes) => Total(x.square(), axes));

    public static Tensor ReduceL1(NodeCall op) => Reduce(op, (x, axes) => Total(x.abs(), axes));

    // Unlike the root of a sum of squares, a norm has a finite gradient at zero.
    public static Tensor ReduceL2(NodeCall op) =>
        Reduce(op, (x, axes) =>
            axes.Aggregate(Real(x), (result, axis) => result.norm((int)axis, keepdim: true))
        );

    public static Tensor ReduceLogSum(NodeCall op) => Reduce(op, (x, axes) => Total(x, axes).log());

    public static Tensor ReduceLogSumExp(NodeCall op) =>
        Reduce(op, (x, axes) =>
            axes.Aggregate(x, (result, axis) => result.logsumexp(axis, keepdim: true))
        );

    public static Tensor ReduceMean(NodeCall op) => Reduce(op, (x, axes) => Average(Real(x), axes));

    public static Tensor ReduceProd(NodeCall op) =>
        Reduce(op, (x, axes) =>
            axes.Aggregate(x, (result, axis) => result.prod(axis, keepdim: true))
        );

    public static Tensor ReduceMax(NodeCall op) =>
        Reduce(op, (x, axes) =>
            IsEmptyFloatTensor(x)
                ? Total(x, axes) + double.NegativeInfinity
                : x.amax(axes, keepdim: true)
        );

    public static Tensor ReduceMin(NodeCall op) =>
        Reduce(op, (x, axes) =>
            IsEmptyFloatTensor(x)
                ? Total(x, axes) + double.PositiveInfinity
                : x.amin(axes, keepdim: true)
        );

    public static Tensor GlobalAveragePool(NodeCall op) => Average(op[0], op[0].AxesFrom(2));

    public static Tensor GlobalMaxPool(NodeCall op) => op[0].amax(op[0].AxesFrom(2), keepdim: true);

    public static Tensor ArgMax(NodeCall op) =>
        Locate(op, (x, axis, keeps) => x.argmax(axis, keeps));

    public static Tensor ArgMin(NodeCall op) =>
        Locate(op, (x, axis, keeps) => x.argmin(axis, keeps));

    // A stable sort puts the lower index first among equal values, as ONNX requires and topk does not.
    public static Tensor[] TopK(NodeCall op)
    {
        var axis = op.Axis(-1);
        var count = op.Has(1) ? op.Integers(1)[0] : op.Int("k");
        var (_, order) = op[0]
            .detach()
            .sort(axis, op.Flag("largest", otherwise: true), stable: true);
        var indices = order.narrow(axis, 0, count);
        return [op[0].gather(axis, indices), indices];
    }

    public static Tensor CumSum(NodeCall op)
    {
        var x = op[0].Widened();
        var axis = op[0].Axis(op.Integers(1)[0]);
        var sums = (op.Flag("reverse") ? x.flip(axis) : x).cumsum(axis, x.dtype);
        if (op.Flag("exclusive"))
            sums = cat(
                [zeros_like(sums.narrow(axis, 0, 1)), sums.narrow(axis, 0, x.shape[axis] - 1)],
                axis
            );
        return op.Flag("reverse") ? sums.flip(axis) : sums;
    }

    private static Tensor Total(Tensor x, long[] axes) => x.sum(axes, keepdim: true);

    private static Tensor Average(Tensor x, long[] axes) => x.mean(axes, keepdim: true);

    private static Tensor Real(Tensor x) => x.is_floating_point() ? x : x.to(ScalarType.Float64);

    private static bool IsEmptyFloatTensor(Tensor x) => x.numel() == 0 && x.is_floating_point();

    /// <summary>Applies a reduction that keeps dimensions as the node's axes and attributes specify.</summary>
    private static Tensor Reduce(NodeCall op, Func<Tensor, long[], Tensor> function)
    {
        var x = op[0].Widened();
        long[] axes = [.. (op.Integers(1, "axes") ?? []).Select(axis => (long)x.Axis(axis))];
        if (axes.Length == 0 && !op.Flag("noop_with_empty_axes"))
            axes = x.AxesFrom(0);

        // LibTorch would take no axes to mean all of them.
        var result =
            axes.Length == 0 ? function(x.unsqueeze(0), [0]).squeeze(0) : function(x, axes);
        if (!op.Flag("keepdims", otherwise: true))
            result = axes.OrderDescending()
                .Aggregate(result, (reduced, axis) => reduced.squeeze(axis));
        return result.to(x.dtype);
    }

    private static Tensor Locate(NodeCall op, Func<Tensor, long, bool, Tensor> function)
    {
        var x = op[0];
        var axis = op.Axis(0);
        var keeps = op.Flag("keepdims", otherwise: true);
        return op.Flag("select_last_index")
            ? x.shape[axis] - 1 - function(x.flip(axis), axis, keeps)
            : function(x, axis, keeps);
    }
}
