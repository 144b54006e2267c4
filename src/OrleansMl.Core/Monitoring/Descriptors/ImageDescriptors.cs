using OrleansMl.Core.Preprocessing;
using OrleansMl.Updates.Images;

namespace OrleansMl.Core.Monitoring.Descriptors;

/// <summary>Summarizes an image file in a few numbers that do not depend on its format.</summary>
/// <remarks>
/// The image is resized to 96 × 96 pixels. Brightness and contrast are the mean and the absolute deviation of the BT.601 luma, and color is
/// measured on the two opponent axes. Edges are the sum of absolute central differences. Sharpness is the sum of the absolute Laplacian
/// relative to those: blur weakens second derivatives more than first ones, while a change of contrast scales both.
/// </remarks>
public static class ImageDescriptors
{
    private const int Side = 96;

    /// <summary>The names of the descriptors, in order.</summary>
    public static IReadOnlyList<string> Names { get; } =
    ["brightness", "contrast", "saturation", "red_green", "yellow_blue", "edges", "sharpness"];

    /// <summary>Computes the descriptors.</summary>
    /// <exception cref="Contracts.InvalidInputException">The file cannot be decoded.</exception>
    public static double[] Of(ReadOnlySpan<byte> file)
    {
        var pixels = ModelPixels.Decode(file, "An image", new ImageResize(Side, Side));
        var luma = new double[Side * Side];
        var saturation = 0.0;
        var redGreen = 0.0;
        var yellowBlue = 0.0;
        for (var i = 0; i < luma.Length; i++)
        {
            var red = pixels[3 * i];
            var green = pixels[(3 * i) + 1];
            var blue = pixels[(3 * i) + 2];
            luma[i] = (0.299 * red) + (0.587 * green) + (0.114 * blue);
            saturation +=
                Math.Max(red, Math.Max(green, blue)) - Math.Min(red, Math.Min(green, blue));
            redGreen += red - green;
            yellowBlue += ((red + green) / 2.0) - blue;
        }

        var gradient = 0.0;
        var laplacian = 0.0;
        for (var y = 1; y < Side - 1; y++)
        for (var i = (y * Side) + 1; i < ((y + 1) * Side) - 1; i++)
        {
            gradient +=
                Math.Abs(luma[i + 1] - luma[i - 1]) + Math.Abs(luma[i + Side] - luma[i - Side]);
            laplacian += Math.Abs(
                luma[i + 1] + luma[i - 1] + luma[i + Side] + luma[i - Side] - (4 * luma[i])
            );
        }

        // Only ranks are monitored, so sums serve as well as means.
        var mean = luma.Average();
        return
        [
            mean,
            luma.Sum(value => Math.Abs(value - mean)),
            saturation,
            redGreen,
            yellowBlue,
            gradient,
            laplacian / (gradient + 1),
        ];
    }
}
