using System.Collections.Concurrent;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Services.Projects;

/// <summary>Looks up the sizes of artifacts. An artifact is named by its content, so its size can be cached. Thread-safe.</summary>
public sealed class ArtifactSizes(Lazy<IArtifactStore> store)
{
    private const int MaxCached = 500_000;
    private const int MaxCachedSplit = 5_000;
    private const int ConcurrentLookups = 16;

    private readonly ConcurrentDictionary<ArtifactId, long> _sizes = new();
    private readonly ConcurrentDictionary<
        ArtifactId,
        IReadOnlyDictionary<ArtifactId, long>
    > _parts = new();

    /// <summary>Returns the size of each artifact in bytes; 0 for one that is not stored. A split file is replaced by its parts.</summary>
    public async Task<IReadOnlyDictionary<ArtifactId, long>> GetAsync(
        IEnumerable<ArtifactId> artifacts,
        CancellationToken cancellationToken
    ) =>
        (await ListAsync(artifacts, cancellationToken))
            .DistinctBy(each => each.File)
            .ToDictionary(each => each.File, each => each.Bytes);

    /// <summary>Lists the stored files of each artifact: itself, or its parts.</summary>
    public async Task<IReadOnlyList<(ArtifactId Artifact, ArtifactId File, long Bytes)>> ListAsync(
        IEnumerable<ArtifactId> artifacts,
        CancellationToken cancellationToken
    )
    {
        if (_sizes.Count > MaxCached)
            _sizes.Clear();
        if (_parts.Count > MaxCachedSplit)
            _parts.Clear();

        List<(ArtifactId, ArtifactId, long)> found = [];
        foreach (var batch in artifacts.Distinct().Chunk(ConcurrentLookups))
        {
            var sizes = await Task.WhenAll(
                batch.Select(artifact => FindAsync(artifact, cancellationToken))
            );
            foreach (var (artifact, files) in batch.Zip(sizes))
                found.AddRange(files.Select(file => (artifact, file.Key, file.Value)));
        }

        return found;
    }

    /// <summary>Returns the total size of the distinct artifacts, in bytes. Parts that they have in common count once.</summary>
    public async Task<long> SumAsync(
        IEnumerable<ArtifactId> artifacts,
        CancellationToken cancellationToken
    ) => (await GetAsync(artifacts, cancellationToken)).Values.Sum();

    private async Task<IEnumerable<KeyValuePair<ArtifactId, long>>> FindAsync(
        ArtifactId artifact,
        CancellationToken cancellationToken
    )
    {
        if (_sizes.TryGetValue(artifact, out var bytes))
            return [new(artifact, bytes)];
        if (_parts.TryGetValue(artifact, out var parts))
            return parts;

        var found = await store.Value.FindAsync(artifact, cancellationToken);
        if (found?.Assembly is { } assembly)
        {
            var storedFiles = assembly.GetStoredFiles();
            _parts[artifact] = storedFiles;
            return storedFiles;
        }
        if (found is not null)
            _sizes[artifact] = found.Bytes;
        return [new(artifact, found?.Bytes ?? 0)];
    }
}
