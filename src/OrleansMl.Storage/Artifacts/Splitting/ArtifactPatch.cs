using System.Buffers;
using System.IO.Compression;
using System.Numerics;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Storage.Artifacts.Splitting;

/// <summary>Describes a file as its difference from another: a Zstandard frame that has the other file as its prefix.</summary>
/// <param name="Base">The other file, which is stored whole.</param>
/// <param name="Difference">The frame.</param>
internal sealed record ArtifactPatch(
    ArtifactId Id,
    long Bytes,
    (ArtifactId Id, long Bytes) Base,
    (ArtifactId Id, long Bytes) Difference
) : IArtifactAssembly
{
    /// <summary>The largest file or base. Both are held in memory.</summary>
    public const int MaxBytes = 1 << (MaxWindowLog - 1);

    private const int MaxWindowLog = 28;
    private const int MinWindowLog = 20;

    // The higher levels miss matches in a long prefix.
    private const int Quality = 1;

    /// <summary>Returns a file's ID and its difference from a base; null if that would save less than half of its size.</summary>
    public static async Task<(ArtifactId Id, byte[] Difference)?> CompareAsync(
        Stream file,
        Stream basis,
        CancellationToken cancellationToken
    )
    {
        using var content = await Content.ReadAsync(file, file.Length, cancellationToken);
        using var prefix = await Content.ReadAsync(basis, basis.Length, cancellationToken);
        using var difference = new Content(file.Length / 2);
        return await DedicatedThread.RunAsync(Compare, cancellationToken);

        (ArtifactId, byte[])? Compare()
        {
            var window = BitOperations.Log2((uint)(content.Bytes.Length + prefix.Bytes.Length)) + 1;
            using var encoder = new ZstandardEncoder(
                new ZstandardCompressionOptions
                {
                    Quality = Quality,
                    WindowLog2 = Math.Clamp(window, MinWindowLog, MaxWindowLog),
                    EnableLongDistanceMatching = true,
                }
            );
            encoder.SetPrefix(prefix.Bytes);
            var status = encoder.Compress(
                content.Bytes.Span,
                difference.Bytes.Span,
                out _,
                out var written,
                isFinalBlock: true
            );
            return status is OperationStatus.Done
                ? (ArtifactId.Of(content.Bytes.Span), difference.Bytes[..written].ToArray())
                : null;
        }
    }

    public IReadOnlyDictionary<ArtifactId, long> GetStoredFiles() =>
        new Dictionary<ArtifactId, long>
        {
            [Base.Id] = Base.Bytes,
            [Difference.Id] = Difference.Bytes,
        };

    public async Task AssembleAsync(
        Func<ArtifactId, Task<Stream>> open,
        Stream target,
        CancellationToken cancellationToken
    )
    {
        using var prefix = await ReadAsync(Base);
        using var difference = await ReadAsync(Difference);
        using var content = new Content(Bytes);
        if (await DedicatedThread.RunAsync(Apply, cancellationToken) != Id)
            throw new ArtifactCorruptException(
                $"Artifact {Id} is corrupt: its base and its difference give another file."
            );

        await target.WriteAsync(content.Bytes, cancellationToken);

        async Task<Content> ReadAsync((ArtifactId Id, long Bytes) file)
        {
            await using var stream = await open(file.Id);
            return await Content.ReadAsync(stream, file.Bytes, cancellationToken);
        }

        ArtifactId? Apply()
        {
            using var decoder = new ZstandardDecoder(MaxWindowLog);
            decoder.SetPrefix(prefix.Bytes);
            var status = decoder.Decompress(
                difference.Bytes.Span,
                content.Bytes.Span,
                out _,
                out _
            );
            return status is OperationStatus.Done ? ArtifactId.Of(content.Bytes.Span) : null;
        }
    }

    /// <summary>A pooled buffer, because one of a shard's size would otherwise wait for a full garbage collection.</summary>
    private sealed class Content(long length) : IDisposable
    {
        private readonly IMemoryOwner<byte> _owner = MemoryPool<byte>.Shared.Rent((int)length);

        public Memory<byte> Bytes => _owner.Memory[..(int)length];

        public static async Task<Content> ReadAsync(
            Stream stream,
            long bytes,
            CancellationToken cancellationToken
        )
        {
            var content = new Content(bytes);
            await stream.ReadExactlyAsync(content.Bytes, cancellationToken);
            return content;
        }

        public void Dispose() => _owner.Dispose();
    }
}
