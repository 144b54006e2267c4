using System.Buffers.Binary;
using System.IO.Compression;
using System.Security.Cryptography;
using static System.FormattableString;

namespace OrleansMl.Updates.Codecs;

/// <summary>
/// A lossless, compressed delta between two weights files of the same size, for devices that have the previous base. The result is verified
/// against the new file's hash.
/// </summary>
/// <remarks>
/// Format: <c>DELTA1\0\0</c>; the SHA-256 of the old and the new file; then a zlib stream of the new file's header (length and JSON, verbatim)
/// and of the data, old XOR new, in blocks of 65,536 32-bit words (the last may be shorter). Each block is split into byte planes, lowest byte
/// first. Signs and exponents rarely change, so they become runs of zeros.
/// </remarks>
public static class WeightsDelta
{
    /// <summary>The minimum file size for a delta. Smaller files take only a few packets.</summary>
    public const long LeastBytes = 16 << 10;

    private const int Word = sizeof(float);
    private const int BlockBytes = 65_536 * Word;
    private const int LengthBytes = sizeof(long);

    /// <summary>The safetensors header size limit.</summary>
    private const long MaxHeaderBytes = 100_000_000;

    private static ReadOnlySpan<byte> Magic => "DELTA1\0\0"u8;

    /// <summary>Writes the delta from <paramref name="before"/> to <paramref name="after"/>.</summary>
    /// <param name="before">A safetensors file of 32-bit floats, positioned at its start.</param>
    /// <param name="after">A file with the same number of floats. Its header may differ.</param>
    /// <param name="into">The destination, which must be seekable.</param>
    /// <param name="cancellationToken">Cancels between blocks.</param>
    /// <exception cref="InvalidDataException">The files have different numbers of floats.</exception>
    public static void Write(
        Stream before,
        Stream after,
        Stream into,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(into);
        using var old = new HashedStream(before);
        using var next = new HashedStream(after);
        var begin = into.Position;
        into.Write(Magic);
        into.Write(new byte[2 * SHA256.HashSizeInBytes]);
        using (var packed = new ZLibStream(into, CompressionLevel.Fastest, leaveOpen: true))
        {
            var oldBytes = CopyHeader(old, Stream.Null, before.Length);
            var bytes = CopyHeader(next, packed, after.Length);
            if (bytes != oldBytes || bytes % Word != 0)
                throw new InvalidDataException(
                    Invariant(
                        $"A weights delta requires two 32-bit float arrays of equal size, but the new weights have {bytes} bytes and the old weights have {oldBytes} bytes."
                    )
                );
            var a = new byte[BlockBytes];
            var b = new byte[BlockBytes];
            for (; bytes > 0; bytes -= a.Length)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var length = (int)Math.Min(bytes, BlockBytes);
                old.ReadExactly(a.AsSpan(0, length));
                next.ReadExactly(b.AsSpan(0, length));
                for (var i = 0; i < length; i++)
                    a[i] ^= b[i];
                Transpose(a.AsSpan(0, length), b, length / Word);
                packed.Write(b.AsSpan(0, length));
            }
        }
        var end = into.Position;
        into.Position = begin + Magic.Length;
        into.Write(old.GetHash());
        into.Write(next.GetHash());
        into.Position = end;
    }

    /// <summary>Reconstructs the new file from the old file and a delta.</summary>
    /// <param name="before">The old file, positioned at its start.</param>
    /// <param name="delta">The output of <see cref="Write"/>.</param>
    /// <param name="into">Receives the new file. Discard its contents if this throws.</param>
    /// <param name="cancellationToken">Cancels between blocks.</param>
    /// <exception cref="InvalidDataException">The delta is corrupt or has a different base. Download the full file instead.</exception>
    public static void Apply(
        Stream before,
        Stream delta,
        Stream into,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(delta);
        using var old = new HashedStream(before);
        using var next = new HashedStream(into);
        var head = new byte[Magic.Length + (2 * SHA256.HashSizeInBytes)];
        if (
            delta.ReadAtLeast(head, head.Length, throwOnEndOfStream: false) < head.Length
            || !head.AsSpan().StartsWith(Magic)
        )
            throw new InvalidDataException("The weights delta does not start with a valid header.");
        try
        {
            using var packed = new ZLibStream(delta, CompressionMode.Decompress, leaveOpen: true);
            var bytes = CopyHeader(old, Stream.Null, before.Length);
            CopyHeader(packed, next, LengthBytes + MaxHeaderBytes);
            var a = new byte[BlockBytes];
            var b = new byte[BlockBytes];
            for (; bytes > 0; bytes -= a.Length)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var length = (int)Math.Min(bytes, BlockBytes);
                packed.ReadExactly(b.AsSpan(0, length));
                Transpose(b.AsSpan(0, length), a, Word);
                old.ReadExactly(b.AsSpan(0, length));
                for (var i = 0; i < length; i++)
                    a[i] ^= b[i];
                next.Write(a.AsSpan(0, length));
            }
        }
        catch (EndOfStreamException error)
        {
            throw new InvalidDataException(
                "Cannot apply the weights delta: the delta or the previous weights are truncated.",
                error
            );
        }
        var hashes = head.AsSpan(Magic.Length);
        Check(old, hashes[..SHA256.HashSizeInBytes], "old");
        Check(next, hashes[SHA256.HashSizeInBytes..], "new");
    }

    /// <summary>Copies a safetensors file's header.</summary>
    /// <returns>Bytes that follow in a file of <paramref name="length"/>.</returns>
    private static long CopyHeader(Stream from, Stream to, long length)
    {
        var buffer = new byte[4_096];
        from.ReadExactly(buffer.AsSpan(0, LengthBytes));
        to.Write(buffer.AsSpan(0, LengthBytes));
        var header = BinaryPrimitives.ReadInt64LittleEndian(buffer);
        if (header < 0 || header > length - LengthBytes)
            throw new InvalidDataException(
                Invariant(
                    $"The weights declare a header of {header} bytes; expected at most {length - LengthBytes}."
                )
            );
        for (var left = header; left > 0; left -= buffer.Length)
        {
            var part = buffer.AsSpan(0, (int)Math.Min(left, buffer.Length));
            from.ReadExactly(part);
            to.Write(part);
        }
        return length - LengthBytes - header;
    }

    /// <summary>Transposes a byte matrix.</summary>
    /// <param name="from">Rows × columns.</param>
    /// <param name="to">Columns × rows.</param>
    /// <param name="rows">The number of rows in <paramref name="from"/>.</param>
    private static void Transpose(ReadOnlySpan<byte> from, Span<byte> to, int rows)
    {
        var columns = from.Length / rows;
        for (var row = 0; row < rows; row++)
        for (var column = 0; column < columns; column++)
            to[(column * rows) + row] = from[(row * columns) + column];
    }

    private static void Check(HashedStream file, ReadOnlySpan<byte> expected, string which)
    {
        var hash = file.GetHash();
        if (!expected.SequenceEqual(hash))
            throw new InvalidDataException(
                $"The {which} weights do not match the checksum in the weights delta. Their SHA-256 is {Convert.ToHexStringLower(hash)}, but the delta expects {Convert.ToHexStringLower(expected)}. Request the full weights file instead of the delta."
            );
    }
}
