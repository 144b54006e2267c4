using System.Buffers.Binary;
using System.IO.Compression;
using System.IO.Hashing;
using OrleansMl.Contracts.Reports;

namespace OrleansMl.Core.Preprocessing;

/// <summary>Encodes images as PNG files with 8 bits per channel.</summary>
public static class PngEncoder
{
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

        using var pixels = new MemoryStream();
        using (var compressed = new ZLibStream(pixels, CompressionLevel.Optimal, leaveOpen: true))
        {
            var stride = image.Width * image.Channels;
            for (var row = 0; row < image.Height; row++)
            {
                // Each row starts with its filter type, and 0 is none.
                compressed.WriteByte(0);
                compressed.Write(image.Pixels.Span.Slice(row * stride, stride));
            }
        }

        byte[] header =
        [
            .. BigEndian((uint)image.Width),
            .. BigEndian((uint)image.Height),
            8,
            ColorTypes[image.Channels - 1],
            0,
            0,
            0,
        ];
        return
        [
            0x89,
            .. "PNG\r\n\u001a\n"u8,
            .. Chunk("IHDR"u8, header),
            .. Chunk("IDAT"u8, pixels.ToArray()),
            .. Chunk("IEND"u8, []),
        ];
    }

    private static byte[] Chunk(ReadOnlySpan<byte> type, byte[] data)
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
