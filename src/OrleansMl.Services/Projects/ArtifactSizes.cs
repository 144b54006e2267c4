using System.Collections.Concurrent;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Services.Projects;

/// <summary>Looks up the sizes of artifacts. An artifact is named by its content, so its size can be cached. Thread-safe.</summary>
public sealed class ArtifactSizes(Lazy<IArtifactStore> store)
{
    private const int MaxCached = 500_000;
    private const int ConcurrentLookups = 16;

    private readonly ConcurrentDictionary<ArtifactId, long> _sizes = new();

    /// <summary>Returns the size of each artifact in bytes; 0 for one that is not stored.</summary>
    public async Task<IReadOnlyDictionary<ArtifactId, long>> GetAsync(
        IEnumerable<ArtifactId> artifacts,
        CancellationToken cancellationToken
    )
    {
        if (_sizes.Count > MaxCached)
            _sizes.Clear();

        Dictionary<ArtifactId, long> found = [];
        foreach (var batch in artifacts.Distinct().Chunk(ConcurrentLookups))
        {
            var sizes = await Task.WhenAll(
                batch.Select(artifact => FindAsync(artifact, cancellationToken))
            );
            foreach (var (artifact, bytes) in batch.Zip(sizes))
                found[artifact] = bytes;
        }

        return found;
    }

    /// <summary>Returns the total size of the distinct artifacts, in bytes.</summary>
    public async Task<long> SumAsync(
        IEnumerable<ArtifactId> artifacts,
        CancellationToken cancellationToken
    ) => (await GetAsync(artifacts, cancellationToken)).Values.Sum();

    private async Task<long> FindAsync(ArtifactId artifact, CancellationToken cancellationToken)
    {
        if (_sizes.TryGetValue(artifact, out var bytes))
            return bytes;
        return await store.Value.FindAsync(artifact, cancellationToken) is { } found
            ? _sizes[artifact] = found.Bytes
            : 0;
    }
}
