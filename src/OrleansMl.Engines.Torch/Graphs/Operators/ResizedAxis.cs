using OrleansMl.Core.Graphs;
using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Maps the positions along one axis of a resized tensor to those of the original.</summary>
/// <param name="Op">The node.</param>
/// <param name="Axis">The axis.</param>
/// <param name="Length">The original size.</param>
/// <param name="Size">The new size.</param>
/// <param name="Scale">The factor that coordinates are mapped with. It need not be the ratio of the sizes.</param>
internal sealed record ResizedAxis(NodeCall Op, int Axis, long Length, long Size, double Scale)
{
    /// <summary>Whether each position maps to itself.</summary>
    public bool IsUnchanged => Size == Length && Scale == 1;

    /// <summary>The settings with which LibTorch's own interpolation gives the same result; null if there are none.</summary>
    public (InterpolationMode Mode, bool? AlignsCorners)? Native =>
        Math.Abs((Scale * Length) - Size) > 1e-6 || Size < 2 || Op.Flag("antialias")
            ? null
            : (Mode, Transformation) switch
            {
                ("nearest", "asymmetric") when Rounding == "floor" && Size % Length == 0 => (
                    InterpolationMode.Nearest,
                    null
                ),
                ("linear", "half_pixel" or "pytorch_half_pixel") => (
                    InterpolationMode.Bilinear,
                    false
                ),
                ("linear", "align_corners") => (InterpolationMode.Bilinear, true),
                _ => null,
            };

    private string Mode => Op.Text("mode", "nearest");

    private string Transformation =>
        Op.Opset < 11 ? "asymmetric" : Op.Text("coordinate_transformation_mode", "half_pixel");

    private string Rounding =>
        Op.Opset < 11
            ? (Scale < 1 ? "ceil" : "floor")
            : Op.Text("nearest_mode", "round_prefer_floor");

    /// <summary>Reads the axes of a <c>Resize</c> or <c>Upsample</c> node.</summary>
    public static IEnumerable<ResizedAxis> Of(NodeCall op)
    {
        int[] axes = [.. (op.Ints("axes") ?? op[0].AxesFrom(0)).Select(op[0].Axis)];
        var lengths = Array.ConvertAll(axes, axis => op[0].shape[axis]);
        if (!op.Has(3) || op.Integers(3) is not { Length: > 0 } sizes)
        {
            var scales = op.Node.Source.Find("scales")
                ?.Floats.Select(scale => (double)scale)
                .ToArray()
                ?? op.Value(op.Opset < 11 ? 1 : 2).ToNumbers();

            // ONNX Runtime multiplies in single precision, which decides the size when the product is nearly an integer.
            return axes.Select(
                (axis, i) =>
                    new ResizedAxis(
                        op,
                        axis,
                        lengths[i],
                        (long)(lengths[i] * (float)scales[i]),
                        scales[i]
                    )
            );
        }

        double[] ratios = [.. sizes.Zip(lengths, (size, length) => (double)size / length)];
        var policy = op.Text("keep_aspect_ratio_policy", "stretch");
        if (policy == "stretch")
            return axes.Select(
                (axis, i) => new ResizedAxis(op, axis, lengths[i], sizes[i], ratios[i])
            );

        var common = policy == "not_larger" ? ratios.Min() : ratios.Max();
        return axes.Select(
            (axis, i) =>
                new ResizedAxis(op, axis, lengths[i], (long)((lengths[i] * common) + 0.5), common)
        );
    }

    /// <summary>Returns the nearest original position for each new one.</summary>
    public long[] NearestSources()
    {
        // A position that should be an integer or a half must not fall on the wrong side of it.
        const double Slack = 1e-9;
        Func<double, double> round = Rounding switch
        {
            "floor" => position => Math.Floor(position + Slack),
            "ceil" => position => Math.Ceiling(position - Slack),
            "round_prefer_ceil" => position => Math.Floor(position + 0.5 + Slack),
            _ => position => Math.Ceiling(position - 0.5 - Slack),
        };
        return [.. Centers().Select(center => Math.Clamp((long)round(center), 0, Length - 1))];
    }

    /// <summary>Returns the interpolation matrix: a row of <see cref="Length"/> weights for each new position.</summary>
    public double[] Weights()
    {
        var weights = new double[checked((int)(Size * Length))];
        var isCubic = Mode == "cubic";
        var a = Op.Float("cubic_coeff_a", -0.75);
        var excludesOutside = Op.Flag("exclude_outside");

        // Antialiasing widens the filter when the tensor shrinks.
        var stretch = Op.Flag("antialias") ? Math.Max(1, 1 / Scale) : 1;
        var radius = (isCubic ? 2 : 1) * stretch;
        foreach (var (row, center) in Centers().Index())
        {
            var taps = GraphTensors
                .Sequence(
                    (long)Math.Ceiling(center - radius),
                    (long)Math.Floor(center + radius) + 1
                )
                .Where(source => !excludesOutside || (source >= 0 && source < Length))
                .Select(source =>
                    (Source: source, Weight: Filter(Math.Abs(source - center) / stretch))
                )
                .ToList();
            var total = taps.Sum(tap => tap.Weight);
            foreach (var (source, weight) in taps)
                weights[(row * Length) + Math.Clamp(source, 0, Length - 1)] += weight / total;
        }
        return weights;

        double Filter(double d) =>
            !isCubic ? 1 - d
            : d <= 1 ? ((((a + 2) * d) - (a + 3)) * d * d) + 1
            : a * (d - 1) * (d - 2) * (d - 2);
    }

    private IEnumerable<double> Centers()
    {
        var exact = Scale * Length;
        Func<long, double> center = Transformation switch
        {
            "asymmetric" => position => position / Scale,
            "tf_half_pixel_for_nn" => position => (position + 0.5) / Scale,
            "align_corners" or "pytorch_half_pixel" when Size == 1 => _ => 0,
            "align_corners" => position => position * (Length - 1.0) / (Size - 1),
            "half_pixel_symmetric" => position =>
                (Length / 2.0 * (1 - (Size / exact))) + ((position + 0.5) / Scale) - 0.5,
            _ => position => ((position + 0.5) / Scale) - 0.5,
        };
        return GraphTensors.Sequence(0, Size).Select(center);
    }
}
