using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;

namespace OrleansMl.Storage.Blocks;

/// <summary>Compresses a block's body with Zstandard. The result begins with the original length.</summary>
internal static class BlockCompression
{
    private const int Quality = 1;
    private const int WindowLog = 20;

    public static byte[] Compress(ReadOnlySpan<byte> bytes)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(
            sizeof(int) + (int)ZstandardEncoder.GetMaxCompressedLength(bytes.Length)
        );
        BinaryPrimitives.WriteInt32LittleEndian(buffer, bytes.Length);
        var target = buffer.AsSpan(sizeof(int));
        if (!ZstandardEncoder.TryCompress(bytes, target, out var length, Quality, WindowLog))
            throw new InvalidOperationException("A block could not be compressed.");

        var compressed = buffer[..(sizeof(int) + length)];
        ArrayPool<byte>.Shared.Return(buffer);
        return compressed;
    }

    public static byte[] Decompress(ReadOnlySpan<byte> compressed)
    {
        var bytes = new byte[BinaryPrimitives.ReadInt32LittleEndian(compressed)];
        return
            ZstandardDecoder.TryDecompress(compressed[sizeof(int)..], bytes, out var length)
            && length == bytes.Length
            ? bytes
            : throw new InvalidDataException("A stored block is damaged. Restore a backup.");
    }
}
