using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Core.Reports.Explanations;

/// <summary>Draws the contributions of an image file's regions over the image.</summary>
public static class RegionHeatMap
{
    /// <summary>Returns a PNG file for the contributions of the default regions, given row by row.</summary>
    public static byte[] ToPng(
        ReadOnlyMemory<byte> file,
        ImageInput input,
        IReadOnlyList<double> contributions
    ) =>
        PngEncoder.Encode(
            Draw(
                new ImageRegions(file, input, patch: null, ExplanationBaseline.Mean),
                contributions,
                ""
            )
        )!;

    internal static ReportImage Draw(
        ImageRegions regions,
        IReadOnlyList<double> contributions,
        string caption
    )
    {
        var image = new ReportImage
        {
            Caption = caption,
            Height = regions.Size.Height,
            Width = regions.Size.Width,
            Channels = regions.Size.Channels,
            Pixels = regions.Pixels,
        };
        var values = Enumerable
            .Range(0, image.Height * image.Width)
            .Select(pixel => contributions[regions.RegionOf(pixel)]);
        return ImageColumnRenderer.Overlay(image, [.. values], brightness: 0.9, opacity: 0.6);
    }
}
