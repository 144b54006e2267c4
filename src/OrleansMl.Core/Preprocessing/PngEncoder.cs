using System.Buffers.Binary;
using System.IO.Compression;
using System.IO.Hashing;
using OrleansMl.Contracts.Reports;

namespace OrleansMl.Core.Preprocessing;

/// <summary>Encodes images as PNG files with 8 bits per channel.</summary>
public static class PngEncoder
{
    /// <summary>PNG's color type for palette indices.</summary>
    internal const byte PaletteType = 3;

    /// <summary>PNG's color type for one to four channels.</summary>
    private static readonly byte[] ColorTypes = [0, 4, 2, 6];

    /// <summary>Encodes pixels that are stored as height × width × channels.</summary>
    public static byte[] Encode(ReadOnlyMemory<byte> pixels, int height, int width, int channels) =>
        Encode(
            new ReportImage
            {
                Caption = "",
                Height = height,
                Width = width,
                Channels = channels,
                Pixels = pixels,
            }
        )
        ?? throw new ArgumentException("The pixels do not match the image's size.", nameof(pixels));

    /// <summary>Returns the file; null if the image's size does not match its pixels.</summary>
    public static byte[]? Encode(ReportImage image)
    {
        if (image is not { Width: > 0, Height: > 0, Channels: >= 1 and <= 4 })
            return null;
        if (image.Pixels.Length != (long)image.Width * image.Height * image.Channels)
            return null;

        return Encode(
            image.Pixels.Span,
            image.Height,
            image.Width,
            ColorTypes[image.Channels - 1],
            []
        );
    }

    /// <summary>Encodes one palette index per pixel. The palette has three bytes per color.</summary>
    public static byte[] EncodeIndices(
        ReadOnlySpan<byte> indices,
        int height,
        int width,
        byte[] palette
    ) => Encode(indices, height, width, PaletteType, Chunk("PLTE"u8, palette));

    private static byte[] Encode(
        ReadOnlySpan<byte> values,
        int height,
        int width,
        byte colorType,
        byte[] chunks
    )
    {
        using var pixels = new MemoryStream();
        using (var compressed = new ZLibStream(pixels, CompressionLevel.Optimal, leaveOpen: true))
        {
            var stride = values.Length / height;
            for (var row = 0; row < height; row++)
            {
                // Each row starts with its filter type, and 0 is none. The Python client reads masks only in that form.
                compressed.WriteByte(0);
                compressed.Write(values.Slice(row * stride, stride));
            }
        }

        byte[] header =
        [
            .. BigEndian((uint)width),
            .. BigEndian((uint)height),
            8,
            colorType,
            0,
            0,
            0,
        ];
        return
        [
            0x89,
            .. "PNG\r\n\u001a\n"u8,
            .. Chunk("IHDR"u8, header),
            .. chunks,
            .. Chunk("IDAT"u8, pixels.ToArray()),
            .. Chunk("IEND"u8, []),
        ];
    }

    internal static byte[] Chunk(ReadOnlySpan<byte> type, byte[] data)
    {
        byte[] content = [.. type, .. data];
        return
        [
            .. BigEndian((uint)data.Length),
            .. content,
            .. BigEndian(Crc32.HashToUInt32(content)),
        ];
    }

    private static byte[] BigEndian(uint value)
    {
        var bytes = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, value);
        return bytes;
    }
}
