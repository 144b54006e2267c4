using System.Diagnostics.CodeAnalysis;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Datasets;

/// <summary>
/// Keeps the chunks of a dataset's uploads in the artifact store, so that no silo holds an upload's state. Each chunk starts with a header
/// that names its dataset; without it, a caller could import any artifact whose hash it knows.
/// </summary>
public sealed class UploadedChunks(
    string dataset,
    IArtifactStore store,
    TimeProvider time,
    string kind = "dataset"
)
{
    private const int ConcurrentChecks = 16;
    private const int MaxFileNameLength = 255;

    private readonly byte[] _header = Encoding.UTF8.GetBytes(
        kind == "dataset" ? $"oml-chunk {dataset}\n" : $"oml-chunk {kind}/{dataset}\n"
    );

    /// <exception cref="InvalidInputException">There is no file, or a file is empty or has an invalid name.</exception>
    public static void Check([NotNull] IReadOnlyList<UploadedFile>? files)
    {
        if (files is not { Count: > 0 })
            throw new InvalidInputException("files: expected at least one file, got none.");

        foreach (var file in files)
        {
            if (
                file?.Name is not { Length: <= LakePaths.MaxPathLength }
                || file.Name != LakePaths.KeepPartitionFolders(file.Name)
                || file.Name.Split('/')[^1].Length is 0 or > MaxFileNameLength
            )
                throw new InvalidInputException(
                    $"files: expected a name of 1 to {MaxFileNameLength} characters without a folder, got '{file?.Name}'."
                );
            if (file.Chunks is not { Count: > 0 })
                throw new InvalidInputException($"{file.Name}: the file is empty.");
        }
    }

    /// <summary>Opens the file that consists of these chunks.</summary>
    public Stream Open(IReadOnlyList<ArtifactId> chunks) => new JoinedStream(chunks, ReadAsync);

    /// <summary>Stores a chunk and returns its ID.</summary>
    public async Task<ArtifactId> PutAsync(
        ReadOnlyMemory<byte> chunk,
        CancellationToken cancellationToken
    )
    {
        if (chunk.Length is 0 or > IDatasetImportGrain.MaxChunkBytes)
            throw new InvalidInputException(
                $"chunk: expected 1 to {IDatasetImportGrain.MaxChunkBytes} bytes, got {chunk.Length}. Split larger files into several chunks."
            );

        ArtifactWriteScope.Suppress();
        using var content = new MemoryStream([.. _header, .. chunk.Span], writable: false);
        return (await store.PutAsync(content, cancellationToken)).Id;
    }

    /// <summary>Verifies that the chunks were uploaded for this dataset.</summary>
    /// <exception cref="InvalidInputException">A chunk is missing or belongs to something else; the message does not reveal which.</exception>
    public Task RequireAsync(IEnumerable<ArtifactId> chunks, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            chunks.Distinct(),
            new ParallelOptions
            {
                MaxDegreeOfParallelism = ConcurrentChecks,
                CancellationToken = cancellationToken,
            },
            async (chunk, cancel) =>
            {
                if (!await HasHeaderAsync(chunk, cancel))
                    throw new InvalidInputException(
                        $"Chunk '{chunk}' was not uploaded for {kind} '{dataset}', or is no longer stored. Upload the file again."
                    );
            }
        );

    /// <summary>Returns the files with their verified chunks joined into one artifact each, as an HTTP upload would have stored them.</summary>
    public async Task<IReadOnlyList<ImportFile>> JoinAsync(
        IEnumerable<ImportFile> files,
        CancellationToken cancellationToken
    )
    {
        List<ImportFile> joined = [];
        foreach (var file in files)
        {
            if (file.Chunks is not { } chunks)
            {
                joined.Add(file);
                continue;
            }

            await using var content = Open(chunks);
            var stored = await store.PutAsync(content, cancellationToken);
            joined.Add(file with { Artifact = stored.Id, Chunks = null });
        }

        return joined;
    }

    private async Task<bool> HasHeaderAsync(ArtifactId chunk, CancellationToken cancellationToken)
    {
        // Deserialization does not validate the ID, and a store may use it in a path.
        if (!ArtifactId.TryParse(chunk.Hex, provider: null, out _))
            return false;

        try
        {
            var start = await ReadAsync(chunk, new(0, _header.Length), cancellationToken);
            return start.Span.SequenceEqual(_header);
        }
        catch (ArtifactNotFoundException)
        {
            return false;
        }
    }

    // A local store keeps the chunk on the silo that received it, which may be restarting.
    private Task<ReadOnlyMemory<byte>> ReadAsync(
        ArtifactId chunk,
        CancellationToken cancellationToken
    ) =>
        GrainRetry.CallAsync(
            async () =>
            {
                try
                {
                    return (await ReadAsync(chunk, null, cancellationToken))[_header.Length..];
                }
                catch (ArtifactNotFoundException error)
                {
                    throw new UnavailableException(
                        $"An uploaded chunk cannot be read: {error.Message} If the silo that stores the chunk stays offline, upload the file again.",
                        error
                    );
                }
            },
            time,
            cancellationToken
        );

    private async Task<ReadOnlyMemory<byte>> ReadAsync(
        ArtifactId chunk,
        ArtifactRange? range,
        CancellationToken cancellationToken
    )
    {
        await using var content = await store.OpenReadAsync(chunk, range, cancellationToken);
        using var copy = new MemoryStream();
        await content.CopyToAsync(copy, cancellationToken);
        return copy.GetBuffer().AsMemory(0, (int)copy.Length);
    }

    /// <summary>Reads chunks in order, with one of them in memory at a time.</summary>
    private sealed class JoinedStream(
        IReadOnlyList<ArtifactId> chunks,
        Func<ArtifactId, CancellationToken, Task<ReadOnlyMemory<byte>>> read
    ) : ForwardStream
    {
        private ReadOnlyMemory<byte> _rest;
        private int _next;

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer,
            CancellationToken cancellationToken = default
        )
        {
            while (_rest.IsEmpty && _next < chunks.Count)
                _rest = await read(chunks[_next++], cancellationToken);

            var count = Math.Min(buffer.Length, _rest.Length);
            _rest[..count].CopyTo(buffer);
            _rest = _rest[count..];
            return count;
        }
    }
}
