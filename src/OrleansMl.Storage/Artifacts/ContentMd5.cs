using System.Buffers;
using System.Security.Cryptography;

namespace OrleansMl.Storage.Artifacts;

/// <summary>The header <c>Content-MD5</c>. Buckets with Object Lock reject an upload without a checksum, and this is the one that every S3-compatible server knows.</summary>
internal static class ContentMd5
{
    private const int BufferBytes = 1 << 17;

    /// <summary>Returns the header for a stream's next bytes, and restores the stream's position. Null for a directory bucket, which rejects it.</summary>
    public static async Task<string?> ComputeAsync(
        string? bucket,
        Stream content,
        long bytes,
        CancellationToken cancellationToken
    )
    {
        if (S3Clients.IsDirectoryBucket(bucket))
            return null;

        var start = content.Position;
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        using var buffer = MemoryPool<byte>.Shared.Rent(BufferBytes);
        for (var left = bytes; left > 0; left -= BufferBytes)
        {
            var chunk = buffer.Memory[..(int)Math.Min(left, BufferBytes)];
            await content.ReadExactlyAsync(chunk, cancellationToken);
            hash.AppendData(chunk.Span);
        }

        content.Position = start;
        return Convert.ToBase64String(hash.GetHashAndReset());
    }
}
