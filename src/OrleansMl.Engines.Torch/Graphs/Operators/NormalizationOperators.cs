using OrleansMl.Contracts;
using TorchSharp;
using static TorchSharp.torch;
using F = TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Normalization layers. Except for batch normalization, they compute in FP32 under mixed precision.</summary>
internal static class NormalizationOperators
{
    public static Tensor[] BatchNormalization(NodeCall op)
    {
        var x = op[0];
        var scale = op[1];
        var mean = op[3];
        var variance = op[4];
        RequireChannels(x, op.All[1..]);

        // LibTorch's kernel does not differentiate statistics that the graph computes itself.
        var isStored = op.Value(3).IsParameter && op.Value(4).IsParameter;
        if (!isStored && (mean.requires_grad || variance.requires_grad))
        {
            var factor = scale * (variance + Epsilon(op)).rsqrt();
            var centered = x.Widened() - mean.Along(x, 1);
            return [Transform(centered, factor.Along(x, 1), op[2].Along(x, 1)), mean, variance];
        }

        // A scale that is frozen for now freezes the statistics too. One value per channel has no variance.
        var isTraining =
            op.Mode.IsTraining
            && (scale.requires_grad || !op.Value(1).IsParameter)
            && isStored
            && x.numel() > x.shape[1];
        var momentum = 1 - op.Float("momentum", 0.9);
        return
        [
            F.batch_norm(
                x,
                mean.requires_grad ? mean.detach() : mean,
                variance.requires_grad ? variance.detach() : variance,
                scale,
                op[2],
                isTraining,
                momentum,
                Epsilon(op)
            ),
            mean,
            variance,
        ];
    }

    public static Tensor InstanceNormalization(NodeCall op)
    {
        RequireChannels(op[0], op[1], op[2]);
        return F.group_norm(
            op[0].Widened().contiguous(),
            op[0].shape[1],
            op[1],
            op[2],
            Epsilon(op)
        );
    }

    // Before opset 21, the scale and bias have one element per group.
    public static Tensor GroupNormalization(NodeCall op)
    {
        var x = op[0].Widened().contiguous();
        var groups = op.Int("num_groups");
        var repeats = x.shape[1] / op[1].numel();
        if (groups < 1)
            throw new InvalidInputException("The number of groups must be positive.");

        return F.group_norm(
            x,
            groups,
            op[1].repeat_interleave(repeats),
            op[2].repeat_interleave(repeats),
            Epsilon(op)
        );
    }

    public static Tensor[] LayerNormalization(NodeCall op)
    {
        var x = op[0].Widened();
        var axis = op.Axis(-1);
        var y = Normalize(x, axis, op[1], op.Optional(2), Epsilon(op));
        if (!op.Wants(1) && !op.Wants(2))
            return [y];

        var axes = x.AxesFrom(axis);
        return
        [
            y,
            x.mean(axes, keepdim: true),
            (x.var(axes, unbiased: false, keepdim: true) + Epsilon(op)).rsqrt(),
        ];
    }

    public static Tensor RMSNormalization(NodeCall op)
    {
        var x = op[0].Widened();
        return x
            * (x.square().mean(x.AxesFrom(op.Axis(-1)), keepdim: true) + Epsilon(op)).rsqrt()
            * op[1];
    }

    public static Tensor LpNormalization(NodeCall op)
    {
        var x = op[0].Widened();
        var norm = x.norm(op.Axis(-1), keepdim: true, op.Int("p", 2));
        return x / norm.masked_fill(norm.eq(0), 1);
    }

    public static Tensor LRN(NodeCall op)
    {
        var x = op[0].Widened();
        var size = op.Int("size");
        var squares = ShapeOperators.PadLast(
            x.square().movedim([1], [-1]),
            [(size - 1) / 2],
            [size / 2],
            0
        );
        var means = squares.unfold(-1, size, 1).mean([-1]).movedim([-1], [1]);
        return x
            / ((means * op.Float("alpha", 1e-4)) + op.Float("bias", 1)).pow(op.Float("beta", 0.75));
    }

    /// <summary>Normalizes the dimensions from <paramref name="axis"/> on. The scale and bias may have any shape that broadcasts.</summary>
    internal static Tensor Normalize(
        Tensor x,
        int axis,
        Tensor? scale,
        Tensor? bias,
        double epsilon
    )
    {
        var shape = x.Sizes()[axis..];
        if (Fits(scale) && Fits(bias))
            return F.layer_norm(x, shape, scale, bias, epsilon);

        return Transform(F.layer_norm(x, shape, eps: epsilon), scale, bias);

        bool Fits(Tensor? factor) =>
            factor is null || (factor.dtype == x.dtype && factor.Sizes().SequenceEqual(shape));
    }

    /// <summary>Applies an optional scale and bias.</summary>
    internal static Tensor Transform(Tensor x, Tensor? scale, Tensor? bias)
    {
        var scaled = scale is null ? x : x * scale;
        return bias is null ? scaled : scaled + bias;
    }

    private static double Epsilon(NodeCall op) => op.Float("epsilon", 1e-5);

    private static void RequireChannels(Tensor x, params Tensor[] vectors)
    {
        if (
            x.ndim < 2
            || !Array.TrueForAll(vectors, vector =>
                vector.shape is [var size] && size == x.shape[1]
            )
        )
            throw new InvalidInputException(
                "Each weight and statistic must have one element per channel."
            );
    }
}
