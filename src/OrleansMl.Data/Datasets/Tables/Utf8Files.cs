using System.Buffers;
using System.Text;
using System.Text.Unicode;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Protects UTF-8 files from an encoding that was meant for other files. Most encodings accept any bytes, so no error would.</summary>
internal static class Utf8Files
{
    private const int BufferSize = 1 << 16;

    // A file that starts with this many is UTF-8, and a later invalid byte is an error in it.
    private const int ConclusiveContinuationBytes = 4;

    /// <summary>Returns whether a file without a byte order mark is UTF-8, and the named encoding would turn it into other text.</summary>
    public static bool WouldBeMisread(DatasetSourceFile file, string encoding)
    {
        var chosen = FileEncoding.Of(file, encoding);
        if (chosen.IsUtf8 || chosen.MarkLength > 0)
            return false;

        using var stream = new SourceStream(file);
        var bytes = new byte[BufferSize];

        // In UTF-16 and UTF-32, each separator and line break has a zero byte.
        return chosen.Encoding is UnicodeEncoding or UTF32Encoding
            ? !bytes.AsSpan(0, stream.Read(bytes)).Contains((byte)0)
            : HasUtf8Letters(stream, bytes);
    }

    private static bool HasUtf8Letters(SourceStream stream, byte[] bytes)
    {
        var text = new char[bytes.Length];
        var continuations = 0;
        var kept = 0;
        while (stream.Read(bytes.AsSpan(kept)) is > 0 and var added)
        {
            var block = bytes.AsSpan(0, kept + added);
            var status = Utf8.ToUtf16(
                block,
                text,
                out var read,
                out var written,
                replaceInvalidSequences: false,
                isFinalBlock: false
            );

            continuations += read - written;
            if (continuations >= ConclusiveContinuationBytes)
                return true;
            if (status is OperationStatus.InvalidData)
                return false;

            kept = block.Length - read;
            block[read..].CopyTo(bytes);
        }
        return continuations > 0;
    }
}
