using TorchSharp;
using static TorchSharp.torch;
using F = TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Operators that resample images.</summary>
internal static class ResizeOperators
{
    public static Tensor Upsample(NodeCall op) => Resize(op);

    public static Tensor Resize(NodeCall op)
    {
        var x = op[0];
        var axes = ResizedAxis.Of(op).Where(axis => !axis.IsUnchanged).ToList();
        var mode = op.Text("mode", "nearest");
        if (
            x.ndim == 4
            && axes is [{ Axis: 2 } height, { Axis: 3 } width]
            && height.Native is { } native
            && native == width.Native
        )
            return F.interpolate(
                x,
                [height.Size, width.Size],
                mode: native.Mode,
                align_corners: native.AlignsCorners
            );

        foreach (var axis in axes)
        {
            x =
                mode == "nearest"
                    ? x.index_select(
                        axis.Axis,
                        tensor(axis.NearestSources()).to(op.Device, non_blocking: true)
                    )
                    : F.linear(
                            x.transpose(axis.Axis, -1),
                            tensor(axis.Weights(), [axis.Size, axis.Length])
                                .to(x.dtype, op.Device, non_blocking: true)
                        )
                        .transpose(axis.Axis, -1);
        }
        return x;
    }

    public static Tensor GridSample(NodeCall op) =>
        F.grid_sample(
            op[0].Widened(),
            op[1].Widened(),
            op.Text("mode", "linear") == "nearest"
                ? GridSampleMode.Nearest
                : GridSampleMode.Bilinear,
            op.Text("padding_mode", "zeros") switch
            {
                "border" => GridSamplePaddingMode.Border,
                "reflection" => GridSamplePaddingMode.Reflection,
                _ => GridSamplePaddingMode.Zeros,
            },
            op.Flag("align_corners")
        );
}
