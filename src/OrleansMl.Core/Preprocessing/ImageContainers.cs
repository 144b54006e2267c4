using System.Buffers.Binary;

namespace OrleansMl.Core.Preprocessing;

/// <summary>Reads the facts about a file that Skia does not report.</summary>
internal static class ImageContainers
{
    private const int Upright = 1;

    /// <summary>Returns whether a progressive JPEG lacks its end marker. Skia would return the blurred image of the first scans.</summary>
    public static bool IsTruncatedProgressiveJpeg(ReadOnlySpan<byte> file)
    {
        const byte BaselineFrame = 0xC0;
        const byte EndOfImage = 0xD9;

        while (file.IndexOf((byte)0xFF) is >= 0 and var at && at + 1 < file.Length)
        {
            file = file[(at + 1)..];
            if (file[0] is BaselineFrame or EndOfImage)
                return false;

            // Segments are skipped whole, because an embedded thumbnail has its own markers.
            var hasLength = file[0] is not (0 or 1 or 0xFF or (>= 0xD0 and <= 0xD8));
            if (hasLength && BinaryPrimitives.TryReadUInt16BigEndian(file[1..], out var length))
                file = file[Math.Min(file.Length, length + 1)..];
        }
        return true;
    }

    /// <summary>Returns the EXIF orientation of a PNG file, from 1 to 8.</summary>
    public static int ReadPngOrientation(ReadOnlySpan<byte> file) =>
        ReadOrientation(FindPngChunk(file, "eXIf"u8));

    /// <summary>Returns the data of a PNG file's first chunk of a type; empty if there is none.</summary>
    public static ReadOnlySpan<byte> FindPngChunk(ReadOnlySpan<byte> file, ReadOnlySpan<byte> type)
    {
        for (var rest = file[8..]; TakePngChunk(ref rest) is [_, ..] chunk; )
        {
            if (chunk[4..].StartsWith(type))
                return chunk[8..^4];
        }
        return [];
    }

    /// <summary>Removes the next chunk and returns it with its length, type and checksum; empty if no whole chunk is left.</summary>
    public static ReadOnlySpan<byte> TakePngChunk(scoped ref ReadOnlySpan<byte> chunks)
    {
        const int Framing = 12;

        if (
            !BinaryPrimitives.TryReadUInt32BigEndian(chunks, out var length)
            || length > chunks.Length - Framing
        )
            return [];

        var chunk = chunks[..(Framing + (int)length)];
        chunks = chunks[chunk.Length..];
        return chunk;
    }

    private static int ReadOrientation(ReadOnlySpan<byte> exif)
    {
        const int OrientationTag = 0x0112;
        const int EntryBytes = 12;

        var directory = ReadInteger(exif, 4, size: 4);
        var entries = ReadInteger(exif, directory, size: 2);
        for (var i = 0; i < entries; i++)
        {
            var entry = directory + 2 + (i * EntryBytes);
            if (
                ReadInteger(exif, entry, size: 2) == OrientationTag
                && ReadInteger(exif, entry + 8, size: 2) is >= 1 and <= 8 and var orientation
            )
                return (int)orientation;
        }
        return Upright;
    }

    /// <summary>Reads in the block's byte order, and returns 0 past its end.</summary>
    private static long ReadInteger(ReadOnlySpan<byte> exif, long offset, int size)
    {
        if (offset + size > exif.Length)
            return 0;

        var value = 0L;
        for (var i = 0; i < size; i++)
            value = (value << 8) | exif[(int)offset + (exif[0] == 'M' ? i : size - 1 - i)];
        return value;
    }
}
