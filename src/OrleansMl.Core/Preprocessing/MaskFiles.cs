using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Updates.Images;

namespace OrleansMl.Core.Preprocessing;

/// <summary>
/// Reads segmentation masks from PNG files: the indices of a palette, or gray values as they are stored. An unusable file causes an
/// <see cref="InvalidInputException"/> whose message begins with the given name.
/// </summary>
public static class MaskFiles
{
    private const int BitDepth = 8;
    private const int ColorType = 9;
    private const byte Gray = 0;
    private const byte GrayWithAlpha = 4;
    private const int FirstTransposed = 5;

    /// <summary>Decodes a mask.</summary>
    public static SegmentationMask Decode(ReadOnlySpan<byte> file, string name)
    {
        if (ImageDecoder.Inspect(file, name).Format is not "png" and var format)
            throw new InvalidInputException(
                $"{name} is a {format.ToUpperInvariant()} file, expected a PNG mask. Lossy compression changes the class values along edges; export the masks as PNG again."
            );

        var header = ImageContainers.FindPngChunk(file, "IHDR"u8).ToArray();
        var isWide = header[BitDepth] > 8;
        var hasOneChannel = header[ColorType] is Gray or PngEncoder.PaletteType;
        if (isWide && !hasOneChannel)
            throw new InvalidInputException(
                $"{name} has several 16-bit channels, expected one class value per pixel."
            );

        var pixels = MemoryMarshal.AsBytes(
            ImageDecoder
                .DecodeExactly(
                    hasOneChannel ? ExposeSamples(file, header) : file,
                    name,
                    out var size
                )
                .AsSpan()
        );
        return isWide
            ? new(LowBytes(pixels, name), size.Height, size.Width)
            : SegmentationMask.FromPixels(pixels, size.Height, size.Width, name);
    }

    /// <summary>Decodes a mask, which must have the size of its upright image.</summary>
    public static SegmentationMask Decode(
        ReadOnlySpan<byte> file,
        string name,
        ReadOnlySpan<byte> image
    )
    {
        var mask = Decode(file, name);
        var size = ImageDecoder.Inspect(image, $"The image of {name}");
        if ((mask.Height, mask.Width) == (size.Height, size.Width))
            return mask;

        var isRotated =
            (mask.Width, mask.Height) == (size.Height, size.Width)
            && ImageDecoder.ReadOrientation(image, name) >= FirstTransposed;
        throw new InvalidInputException(
            $"{name} has {mask.Width} × {mask.Height} pixels, expected its image's {size.Width} × {size.Height}.{(isRotated ? " The image has an EXIF rotation that the mask ignores; rotate the mask, or remove the image's EXIF orientation." : "")}"
        );
    }

    /// <summary>Returns the RGB bytes of a PNG mask's palette; empty if its values are not palette indices.</summary>
    public static ReadOnlySpan<byte> PaletteOf(ReadOnlySpan<byte> file) =>
        ImageContainers.FindPngChunk(file, "IHDR"u8)[ColorType] is PngEncoder.PaletteType
            ? ImageContainers.FindPngChunk(file, "PLTE"u8)
            : [];

    /// <summary>
    /// Skia returns only 8-bit colors. So up to 8 bits become indices into a palette in which color i is the gray i, and 16 bits become gray
    /// and alpha, which have the same layout.
    /// </summary>
    private static byte[] ExposeSamples(ReadOnlySpan<byte> file, byte[] header)
    {
        var depth = header[BitDepth];
        (header[BitDepth], header[ColorType]) =
            depth > 8 ? ((byte)8, GrayWithAlpha) : (depth, PngEncoder.PaletteType);

        using var copy = new MemoryStream();
        copy.Write(file[..8]);
        copy.Write(PngEncoder.Chunk("IHDR"u8, header));
        if (depth <= 8)
            copy.Write(
                PngEncoder.Chunk(
                    "PLTE"u8,
                    [.. Enumerable.Range(0, 3 << depth).Select(i => (byte)(i / 3))]
                )
            );

        for (var rest = file[8..]; ImageContainers.TakePngChunk(ref rest) is [_, ..] chunk; )
        {
            var type = chunk[4..];
            if (type.StartsWith("IDAT"u8) || type.StartsWith("eXIf"u8) || type.StartsWith("IEND"u8))
                copy.Write(chunk);
        }
        return copy.ToArray();
    }

    private static byte[] LowBytes(ReadOnlySpan<byte> pixels, string name)
    {
        var values = new byte[pixels.Length / 4];
        for (var i = 0; i < values.Length; i++)
        {
            var value = (pixels[4 * i] << 8) | pixels[(4 * i) + 3];
            values[i] =
                value <= byte.MaxValue
                    ? (byte)value
                    : throw new InvalidInputException(
                        $"{name} has the value {value}, expected class values from 0 to 255."
                    );
        }
        return values;
    }
}
