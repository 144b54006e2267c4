using System.Buffers;
using System.Security.Cryptography;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <summary>Describes a model file as its large tensors and the rest, so that files with equal tensors store them once.</summary>
/// <param name="Id">The SHA-256 of the whole file.</param>
/// <param name="Bytes">The size of the whole file.</param>
/// <param name="Remainder">The bytes that are in no part, concatenated.</param>
/// <param name="Parts">The parts, in file order.</param>
public sealed record ArtifactLayout(
    ArtifactId Id,
    long Bytes,
    ArtifactId Remainder,
    IReadOnlyList<ArtifactPart> Parts
) : IArtifactAssembly
{
    private const int BufferBytes = 1 << 20;

    /// <summary>Splits a seekable ONNX file. Returns null for a file that is small or has another format.</summary>
    /// <param name="store">Receives the ranges of each part and of the remainder, and returns the SHA-256 of their bytes.</param>
    public static async Task<ArtifactLayout?> SplitAsync(
        Stream file,
        Func<IReadOnlyList<(long Offset, long Bytes)>, Task<ArtifactId>> store,
        CancellationToken cancellationToken
    )
    {
        var ranges = LargeFields.Find(file);
        if (ranges.Count == 0)
            return null;

        List<ArtifactPart> parts = [];
        List<(long, long)> gaps = [];
        long end = 0;
        foreach (var range in ranges)
        {
            parts.Add(new(await store([range]), range.Offset, range.Bytes));
            gaps.Add((end, range.Offset - end));
            end = range.Offset + range.Bytes;
        }

        var remainder = await store([.. gaps, (end, file.Length - end)]);
        file.Position = 0;
        var id = ArtifactId.FromDigest(await SHA256.HashDataAsync(file, cancellationToken));
        return new(id, file.Length, remainder, parts);
    }

    /// <inheritdoc/>
    public IReadOnlyDictionary<ArtifactId, long> GetStoredFiles()
    {
        Dictionary<ArtifactId, long> files = new()
        {
            [Remainder] = Bytes - Parts.Sum(part => part.Bytes),
        };
        foreach (var part in Parts)
            files[part.Id] = part.Bytes;
        return files;
    }

    /// <inheritdoc/>
    public async Task AssembleAsync(
        Func<ArtifactId, Task<Stream>> open,
        Stream target,
        CancellationToken cancellationToken
    )
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var buffer = MemoryPool<byte>.Shared.Rent(BufferBytes);
        long written = 0;

        await using var remainder = await open(Remainder);
        foreach (var part in Parts)
        {
            await CopyAsync(remainder, part.Offset - written);
            await using var content = await open(part.Id);
            await CopyAsync(content, part.Bytes);
        }

        await CopyAsync(remainder, Bytes - written);
        if (ArtifactId.FromDigest(hash.GetHashAndReset()) != Id)
            throw Corrupt("its parts have another SHA-256");

        async Task CopyAsync(Stream source, long bytes)
        {
            if (bytes < 0 || bytes > Bytes - written)
                throw Corrupt("its parts overlap or lie outside it");

            for (var end = written + bytes; written < end; )
            {
                var chunk = buffer.Memory[..(int)Math.Min(BufferBytes, end - written)];
                var read = await source.ReadAsync(chunk, cancellationToken);
                if (read == 0)
                    throw Corrupt("one of its parts is truncated");

                hash.AppendData(chunk.Span[..read]);
                await target.WriteAsync(chunk[..read], cancellationToken);
                written += read;
            }
        }
    }

    private ArtifactCorruptException Corrupt(string reason) =>
        new($"Artifact {Id} is corrupt: {reason}.");
}
