using OrleansMl.Contracts;
using TorchSharp;
using static TorchSharp.torch;
using F = TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Convolutions and pooling in one to three dimensions.</summary>
internal static class ConvolutionOperators
{
    /// <summary>The most channels that oneDNN's kernels process in one vector.</summary>
    private const int ChannelBlock = 16;

    public static Tensor Conv(NodeCall op)
    {
        var x = op.Lower(op[0]);
        var weight = op.Lower(op[1]);
        var bias = op.LowerOptional(2);
        var window = new KernelWindow(op, weight.shape[2..]);
        var strides = window.Strides;
        var dilations = window.Dilations;
        var groups = Groups(op);
        var pads = window.Before;
        if (!window.IsSymmetric)
        {
            x = ShapeOperators.PadLast(x, window.Before, window.After, 0);
            pads = new long[pads.Length];
        }

        // oneDNN corrupts the heap in the gradient of a strided 1×1 convolution over a few channels that are stored last.
        if (window.Kernel.Max() == 1 && pads.Max() == 0 && weight.shape[1] % ChannelBlock != 0)
        {
            x = Subsample(x, strides);
            strides = window.Map(_ => 1);
        }

        return pads.Length switch
        {
            1 => F.conv1d(x, weight, bias, strides[0], pads[0], dilations[0], groups),
            2 => F.conv2d(InFastestLayout(x), weight, bias, strides, pads, dilations, groups),
            _ => F.conv3d(x, weight, bias, strides, pads, dilations, groups),
        };
    }

    // The padding of a transposed convolution crops its result.
    public static Tensor ConvTranspose(NodeCall op)
    {
        var x = op.Lower(op[0]);
        var weight = op.Lower(op[1]);
        var window = new KernelWindow(op, weight.shape[2..]);
        var strides = window.Strides;
        var dilations = window.Dilations;
        var groups = Groups(op);
        var full = strides.Length switch
        {
            1 => F.conv_transpose1d(
                x,
                weight,
                stride: strides[0],
                dilation: dilations[0],
                groups: groups
            ),
            2 => F.conv_transpose2d(
                x,
                weight,
                strides: strides,
                dilation: dilations,
                groups: groups
            ),
            _ => F.conv_transpose3d(
                x,
                weight,
                strides: strides,
                dilation: dilations,
                groups: groups
            ),
        };

        var extra = op.Ints("output_padding") ?? new long[strides.Length];
        var wanted = op.Ints("output_shape")?[^strides.Length..]
            ?? (window.IsSame ? window.Map(i => window.Input[i] * strides[i]) : null);
        if (wanted is not null)
            window.Distribute(
                window.Map(i => Math.Max(0, full.shape[i + 2] + extra[i] - wanted[i]))
            );

        var after = window.Map(i =>
            wanted is null
                ? extra[i] - window.After[i]
                : wanted[i] + window.Before[i] - full.shape[i + 2]
        );
        var y = ShapeOperators.PadLast(full, window.Map(i => -window.Before[i]), after, 0);
        return op.LowerOptional(2) is { } bias ? y + bias.Along(y, 1) : y;
    }

    public static Tensor[] MaxPool(NodeCall op)
    {
        var x = op[0];
        var ceils = op.Flag("ceil_mode");
        var window = new KernelWindow(op, op.Ints("kernel_shape") ?? []);
        if (window.FitsPooling && !op.Wants(1))
            return [Largest(x, window, window.Before, ceils).Values];

        var overhang = ceils ? window.Overhang() : window.Map(_ => 0);
        var after = window.Map(i => window.After[i] + overhang[i]);
        var lowest = x.is_floating_point() ? double.NegativeInfinity : x.min().ToDouble();
        var (values, indices) = Largest(
            ShapeOperators.PadLast(x, window.Before, after, lowest),
            window,
            window.Map(_ => 0),
            ceils: false
        );
        if (!op.Wants(1))
            return [values];

        // LibTorch counts within one padded channel, and ONNX within the whole tensor.
        var positions = ShapeOperators.PadLast(
            arange(x.numel(), ScalarType.Int64, op.Device).reshape(x.shape),
            window.Before,
            after,
            0
        );
        return [values, positions.flatten(2).gather(2, indices.flatten(2)).reshape(values.shape)];
    }

    public static Tensor AveragePool(NodeCall op)
    {
        var x = op[0];
        var ceils = op.Flag("ceil_mode");
        var countsPadding = op.Flag("count_include_pad");
        var window = new KernelWindow(op, op.Ints("kernel_shape") ?? []);
        if (window.FitsPooling)
            return Average(x, window, window.Before, ceils, countsPadding);

        var none = window.Map(_ => 0);
        var overhang = ceils ? window.Overhang() : none;
        return Pool(x, padding: 0)
            / Pool(ones([1, 1, .. window.Input], x.dtype, op.Device), countsPadding ? 1 : 0);

        Tensor Pool(Tensor values, double padding)
        {
            var padded = ShapeOperators.PadLast(values, window.Before, window.After, padding);
            return Average(
                ShapeOperators.PadLast(padded, none, overhang, 0),
                window,
                none,
                ceils: false,
                countsPadding: true
            );
        }
    }

    private static Tensor Subsample(Tensor x, long[] strides) =>
        strides
            .Index()
            .Where(each => each.Item > 1)
            .Aggregate(x, (kept, each) => kept.slice(each.Index + 2, 0, long.MaxValue, each.Item));

    private static long Groups(NodeCall op) =>
        op.Int("group", 1) is > 0 and var groups
            ? groups
            : throw new InvalidInputException("The number of groups must be positive.");

    /// <summary>Stores channels last where that spares the kernels a conversion before and after each layer. Later layers keep the layout.</summary>
    private static Tensor InFastestLayout(Tensor x) =>
        (x.device_type is DeviceType.CPU || x.dtype is ScalarType.BFloat16) && x.stride(1) != 1
            ? x.permute(0, 2, 3, 1).contiguous().permute(0, 3, 1, 2)
            : x;

    private static (Tensor Values, Tensor Indices) Largest(
        Tensor x,
        KernelWindow window,
        long[] pads,
        bool ceils
    ) =>
        pads.Length switch
        {
            1 => F.max_pool1d_with_indices(
                x,
                window.Kernel[0],
                window.Strides[0],
                pads[0],
                window.Dilations[0],
                ceils
            ),
            2 => F.max_pool2d_with_indices(
                x,
                window.Kernel,
                window.Strides,
                pads,
                window.Dilations,
                ceils
            ),
            _ => F.max_pool3d_with_indices(
                x,
                window.Kernel,
                window.Strides,
                pads,
                window.Dilations,
                ceils
            ),
        };

    private static Tensor Average(
        Tensor x,
        KernelWindow window,
        long[] pads,
        bool ceils,
        bool countsPadding
    ) =>
        pads.Length switch
        {
            1 => F.avg_pool1d(
                x,
                window.Kernel[0],
                window.Strides[0],
                pads[0],
                ceils,
                countsPadding
            ),
            2 => F.avg_pool2d(x, window.Kernel, window.Strides, pads, ceils, countsPadding),
            _ => F.avg_pool3d(
                x.Widened(),
                window.Kernel,
                window.Strides,
                pads,
                ceils,
                countsPadding
            ),
        };
}
