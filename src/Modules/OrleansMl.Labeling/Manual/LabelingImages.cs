using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Updates.Images;

namespace OrleansMl.Labeling.Manual;

/// <summary>Decodes image files to the pixels that annotators and the active learner see. Call it off the thread pool.</summary>
internal static class LabelingImages
{
    /// <summary>The largest size of a shown image.</summary>
    public const int ShownBytes = ShownSide * ShownSide * 3;

    private const int ShownSide = 288;
    private static readonly ImageResize Feature = new(8, 8);

    public static RowImage Show(string column, byte[] file)
    {
        var header = ImageDecoder.Inspect(file, column);
        var scale = Math.Min(1, (double)ShownSide / Math.Max(header.Height, header.Width));
        var size = new ImageResize(Scale(header.Height), Scale(header.Width));
        var pixels = new byte[size.Length()];
        ImageDecoder.Decode(file, column, size, pixels);
        return new RowImage
        {
            Column = column,
            Shape = [size.Height, size.Width, size.Channels],
            Pixels = Convert.ToBase64String(pixels),
        };

        int Scale(int side) => Math.Max(1, (int)Math.Round(side * scale));
    }

    /// <summary>Converts a column of image files to small images, and returns other columns unchanged. A missing image is black.</summary>
    public static (DatasetColumn Column, ColumnBatch Values) ToPixels(
        DatasetColumn column,
        ColumnBatch values,
        IImageFiles images,
        CancellationToken cancellationToken
    )
    {
        if (column.Kind is not ColumnKind.ImageFile)
            return (column, values);

        var hashes = values.Texts ?? [];
        var length = Feature.Length();
        var pixels = new byte[hashes.Length * length];
        for (var row = 0; row < hashes.Length; row++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (hashes[row] is { } hash)
                ImageDecoder.Decode(
                    images.Read(hash),
                    column.Name,
                    Feature,
                    pixels.AsSpan(row * length, length)
                );
        }
        return (
            column with
            {
                Kind = ColumnKind.Image,
                Shape = [Feature.Height, Feature.Width, Feature.Channels],
            },
            new ColumnBatch { Pixels = pixels }
        );
    }
}
