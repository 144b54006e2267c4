using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Core.Browsing;

/// <summary>A value of bounded size, prepared for display. A missing value has neither a text nor an image.</summary>
/// <param name="Text">The value as a string. Long texts and vectors end with an ellipsis. For an image file, its name.</param>
/// <param name="Image">An image as a <c>data:</c> URL, reduced to a thumbnail.</param>
public sealed record ShownCell(string? Text, string? Image = null)
{
    private const int MaxCharacters = 2_000;
    private const int MaxElements = 8;
    private const int MaxSide = 128;
    private const int MaxPhotoSide = 192;

    internal static ShownCell Of(DatasetColumn column, ColumnBatch values, int row) =>
        column.Kind switch
        {
            ColumnKind.Image => OfImage(column.Shape, values.Pixels!, row),
            ColumnKind.Vector => OfVector(column.Shape[0], values.Vectors!, row),
            ColumnKind.Tensor when values.Tensors![row] is { } cell => new(
                TensorText.Format(cell, MaxElements)
            ),
            ColumnKind.Number when double.IsNaN(values.Numbers![row]) => new(Text: null),
            ColumnKind.Number => new(values.Numbers![row].ToString(CultureInfo.InvariantCulture)),
            _ => new(Shorten(CategoryText.Of(column, values, row), MaxCharacters)),
        };

    internal static ShownCell OfImageFile(byte[] file, string name) =>
        new(
            Shorten(name, MaxCharacters),
            $"data:image/jpeg;base64,{Convert.ToBase64String(ImageDecoder.Thumbnail(file, name, MaxPhotoSide))}"
        );

    /// <summary>Cuts a text that is longer than a limit, without splitting a surrogate pair, and adds an ellipsis.</summary>
    public static string? Shorten(string? text, int limit)
    {
        if (text is null || text.Length <= limit)
            return text;
        return $"{text.AsSpan(0, char.IsHighSurrogate(text[limit - 1]) ? limit - 1 : limit)}…";
    }

    private static ShownCell OfVector(int length, float[] vectors, int row)
    {
        var elements = new ArraySegment<float>(
            vectors,
            row * length,
            Math.Min(length, MaxElements)
        );
        var text = string.Join(
            ", ",
            elements.Select(each => each.ToString("G4", CultureInfo.InvariantCulture))
        );
        return new($"[{text}{(length > MaxElements ? ", …" : "")}]");
    }

    private static ShownCell OfImage(IReadOnlyList<int> shape, byte[] images, int row)
    {
        var height = shape[0];
        var width = shape[1];
        var channels = shape[2];
        var stride = (Math.Max(height, width) + MaxSide - 1) / MaxSide;
        var rows = (height + stride - 1) / stride;
        var columns = (width + stride - 1) / stride;

        // PNG has at most four channels. Of more, the first three are shown as colors.
        var kept = channels <= 4 ? channels : 3;
        var source = images.AsSpan(row * height * width * channels);
        var pixels = new byte[rows * columns * kept];
        for (var y = 0; y < rows; y++)
        for (var x = 0; x < columns; x++)
            source
                .Slice(((y * width) + x) * stride * channels, kept)
                .CopyTo(pixels.AsSpan(((y * columns) + x) * kept));

        var png = PngEncoder.Encode(
            new ReportImage
            {
                Caption = "",
                Height = rows,
                Width = columns,
                Channels = kept,
                Pixels = pixels,
            }
        );
        return new(null, $"data:image/png;base64,{Convert.ToBase64String(png!)}");
    }
}
