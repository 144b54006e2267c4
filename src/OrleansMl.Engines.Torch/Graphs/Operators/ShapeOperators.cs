using OrleansMl.Contracts;
using TorchSharp;
using static TorchSharp.torch;
using F = TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Operators that read shapes, or rearrange elements by position.</summary>
internal static class ShapeOperators
{
    public static GraphValue[] Identity(NodeCall op) =>
        op.Node.Kind == GraphNode.StopKind && !op.Mode.IgnoresStops
            ? [new GraphValue(op.Value(0).Tensor.detach())]
            : [op.Value(0).Share()];

    public static Tensor Shape(NodeCall op)
    {
        var shape = op.Value(0).Shape;
        var start = Clamp(op.Int("start"));
        var end = Clamp(op.Int("end", shape.Length));
        return start < end ? tensor(shape[start..end]) : empty([0], ScalarType.Int64);

        int Clamp(long axis) =>
            (int)Math.Clamp(axis < 0 ? axis + shape.Length : axis, 0, shape.Length);
    }

    public static Tensor Size(NodeCall op) => tensor(op.Value(0).Tensor.numel());

    public static Tensor Reshape(NodeCall op)
    {
        var x = op[0];
        var allowsZero = op.Flag("allowzero");
        return x.reshape([
            .. op.Integers(1).Select((size, i) => size == 0 && !allowsZero ? x.shape[i] : size),
        ]);
    }

    public static Tensor Flatten(NodeCall op)
    {
        var shape = op[0].shape;
        var axis = op.Int("axis", 1) == shape.Length ? shape.Length : op.Axis(1);
        return op[0].reshape(shape[..axis].Product(), shape[axis..].Product());
    }

    public static Tensor Squeeze(NodeCall op)
    {
        var x = op[0];
        if (op.Integers(1, "axes") is not { Length: > 0 } axes)
            return x.squeeze();

        return axes.Select(x.Axis)
            .OrderDescending()
            .Aggregate(x, (result, axis) =>
                x.shape[axis] == 1
                    ? result.squeeze(axis)
                    : throw new InvalidInputException($"The size of axis {axis} is not 1.")
            );
    }

    public static Tensor Unsqueeze(NodeCall op)
    {
        var axes = op.Integers(1, "axes") ?? op.Integers(1);
        return axes.Select(axis => GraphTensors.Axis(op[0].ndim + axes.Length, axis))
            .Order()
            .Aggregate(op[0], (x, axis) => x.unsqueeze(axis));
    }

    public static Tensor Transpose(NodeCall op) =>
        op[0].permute(op.Ints("perm") ?? [.. Enumerable.Reverse(op[0].AxesFrom(0))]);

    public static Tensor Expand(NodeCall op) =>
        op[0].expand(GraphTensors.Broadcast(op[0].shape, op.Integers(1)));

    public static Tensor Tile(NodeCall op) => op[0].repeat(op.Integers(1));

    public static Tensor Concat(NodeCall op) => cat(op.All, op.Int("axis"));

    public static Tensor[] Split(NodeCall op)
    {
        var axis = op.Axis(0);
        var parts = op.Node.Outputs.Length;
        var length = op[0].shape[axis];
        var size = (length + parts - 1) / parts;
        var sizes = op.Integers(1, "split")
            ??
            [
                .. Enumerable
                    .Range(0, parts)
                    .Select(part => Math.Clamp(length - (part * size), 0, size)),
            ];
        return op[0].SplitInto(sizes, axis);
    }

    public static Tensor Slice(NodeCall op)
    {
        var x = op[0];
        var starts = op.Integers(1, "starts") ?? op.Integers(1);
        var ends = op.Integers(2, "ends") ?? op.Integers(2);
        var axes = op.Integers(3, "axes");
        var steps = op.Integers(4, "steps");
        for (var i = 0; i < starts.Length; i++)
            x = SliceAxis(x, x.Axis(axes?[i] ?? i), starts[i], ends[i], steps?[i] ?? 1);
        return x;
    }

    public static Tensor Pad(NodeCall op)
    {
        var x = op[0];
        var pads = op.Integers(1, "pads") ?? op.Integers(1);
        var axes = op.Has(3) ? op.Integers(3) : x.AxesFrom(0);
        var before = new long[x.ndim];
        var after = new long[x.ndim];
        if (pads.Length != 2 * axes.Length)
            throw new InvalidInputException(
                $"Expected {2 * axes.Length} pads, but got {pads.Length}."
            );

        foreach (var (i, axis) in axes.Select(x.Axis).Index())
        {
            before[axis] = pads[i];
            after[axis] = pads[i + axes.Length];
        }

        var mode = op.Text("mode", "constant");
        if (mode == "constant")
            return PadLast(x, before, after, op.Has(2) ? op.Number(2) : op.Float("value", 0));

        foreach (var axis in x.AxesFrom(0).Where(axis => before[axis] != 0 || after[axis] != 0))
        {
            var size = x.shape[axis];
            long[] sources =
            [
                .. GraphTensors
                    .Sequence(-before[axis], size + after[axis])
                    .Select(position => PaddingSource(mode, position, size)),
            ];
            x = x.index_select(axis, tensor(sources).to(op.Device, non_blocking: true));
        }
        return x;
    }

    public static Tensor DepthToSpace(NodeCall op)
    {
        var shape = op[0].shape;
        var block = op.Int("blocksize");
        var batch = shape[0];
        var channels = shape[1] / (block * block);
        var height = shape[2];
        var width = shape[3];
        var blocks =
            op.Text("mode", "DCR") == "DCR"
                ? op[0]
                    .reshape(batch, block, block, channels, height, width)
                    .permute(0, 3, 4, 1, 5, 2)
                : op[0]
                    .reshape(batch, channels, block, block, height, width)
                    .permute(0, 1, 4, 2, 5, 3);
        return blocks.reshape(batch, channels, height * block, width * block);
    }

    public static Tensor SpaceToDepth(NodeCall op)
    {
        var shape = op[0].shape;
        var block = op.Int("blocksize");
        var batch = shape[0];
        var channels = shape[1];
        var height = shape[2] / block;
        var width = shape[3] / block;
        return op[0]
            .reshape(batch, channels, height, block, width, block)
            .permute(0, 3, 5, 1, 2, 4)
            .reshape(batch, channels * block * block, height, width);
    }

    public static Tensor Trilu(NodeCall op)
    {
        var diagonal = op.Has(1) ? op.Integers(1)[0] : 0;
        return op.Flag("upper", otherwise: true) ? op[0].triu(diagonal) : op[0].tril(diagonal);
    }

    /// <summary>Pads the last dimensions with a constant. A negative amount crops.</summary>
    internal static Tensor PadLast(Tensor x, long[] before, long[] after, double value)
    {
        long[] amounts =
        [
            .. before.Zip(after).Reverse().SelectMany(pair => new[] { pair.First, pair.Second }),
        ];
        return Array.TrueForAll(amounts, amount => amount == 0)
            ? x
            : F.pad(x, amounts, PaddingModes.Constant, value);
    }

    private static Tensor SliceAxis(Tensor x, int axis, long start, long end, long step)
    {
        var size = x.shape[axis];
        start = start < 0 ? start + size : start;
        end = end < 0 ? end + size : end;
        if (step < 0)
        {
            // LibTorch has no negative steps.
            start = size - 1 - Math.Min(Math.Max(start, 0), size - 1);
            end = size - 1 - Math.Clamp(end, -1, size - 1);
            x = x.flip(axis);
            step = Math.Abs(Math.Max(step, -int.MaxValue));
        }

        // The gradient of a slice is a copy, even if the slice is the whole tensor.
        start = Math.Clamp(start, 0, size);
        end = Math.Clamp(end, 0, size);
        return start == 0 && end == size && step == 1 ? x : x.slice(axis, start, end, step);
    }

    private static long PaddingSource(string mode, long position, long size)
    {
        if (mode == "edge" || size == 1)
            return Math.Clamp(position, 0, size - 1);

        var period = mode == "wrap" ? size : 2 * (size - 1);
        var phase = ((position % period) + period) % period;
        return phase < size ? phase : period - phase;
    }
}
