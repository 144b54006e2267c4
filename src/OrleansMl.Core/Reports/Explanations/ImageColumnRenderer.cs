using OrleansMl.Contracts.Reports;

namespace OrleansMl.Core.Reports.Explanations;

/// <summary>Draws the images of a column, plain or with attributions.</summary>
internal sealed class ImageColumnRenderer(ReportRows rows, int column)
{
    private const double Dimming = 0.35;

    /// <summary>A few extreme pixels would otherwise make all others invisible.</summary>
    private const double SaturatedQuantile = 0.99;

    private readonly IReadOnlyList<int> _shape = rows.Schema[column].Shape;

    public ReportImage Plain(int row, string caption)
    {
        var size = ColumnRows.WidthOf(rows.Schema[column]);
        return new ReportImage
        {
            Caption = caption,
            Height = _shape[0],
            Width = _shape[1],
            Channels = _shape[2],
            Pixels = rows.Columns[column].Pixels.AsMemory(row * size, size),
        };
    }

    /// <summary>Draws a dimmed gray image with one value per pixel on top: red for positive values, and blue for negative ones.</summary>
    public ReportImage Overlay(int row, double[] values, string caption) =>
        Overlay(Plain(row, caption), values, Dimming, opacity: 1);

    /// <summary>Draws values over any image, with the given brightness of the image and opacity of the largest value.</summary>
    public static ReportImage Overlay(
        ReportImage image,
        double[] values,
        double brightness,
        double opacity
    )
    {
        double[] sizes = [.. values.Select(Math.Abs).Order()];
        var full = sizes[(int)(SaturatedQuantile * (sizes.Length - 1))] is > 0 and var typical
            ? typical
            : sizes[^1];

        var pixels = new byte[values.Length * 3];
        for (var i = 0; i < values.Length; i++)
        {
            var gray =
                Gray(image.Pixels.Span.Slice(i * image.Channels, image.Channels)) * brightness;
            var strength = full > 0 ? opacity * Math.Min(1, Math.Abs(values[i]) / full) : 0;
            var (red, green, blue) = values[i] >= 0 ? (255, 60, 40) : (50, 130, 255);
            pixels[3 * i] = (byte)double.Lerp(gray, red, strength);
            pixels[(3 * i) + 1] = (byte)double.Lerp(gray, green, strength);
            pixels[(3 * i) + 2] = (byte)double.Lerp(gray, blue, strength);
        }
        return image with { Channels = 3, Pixels = pixels };
    }

    private static double Gray(ReadOnlySpan<byte> pixel) =>
        pixel.Length < 3 ? pixel[0] : (pixel[0] + pixel[1] + pixel[2]) / 3.0;
}
