using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <summary>
/// Tracks the files that this silo has stored and may still reference, which a garbage collection without a grace period must keep.
/// Memory is enough, because a writer does not outlive its process. Thread-safe.
/// </summary>
public sealed class PendingArtifacts(TimeProvider time)
{
    private const int MinPruneCount = 1_024;

    // Uploads of code and of chunks wait for a later request. Nothing reports when their client gives up.
    private static readonly TimeSpan UnscopedLifetime = TimeSpan.FromHours(1);

    // Bounds the memory for attempts that never end, such as online training.
    private static readonly TimeSpan ScopedLifetime = TimeSpan.FromDays(7);

    private readonly Lock _lock = new();
    private readonly Dictionary<(ArtifactId Id, ArtifactWriteScope? Scope), long> _storedAt = [];
    private int _pruneCount = MinPruneCount;

    /// <summary>Protects a file. Call it before the file becomes visible in the store.</summary>
    public void Add(ArtifactId id)
    {
        lock (_lock)
        {
            _storedAt[(id, ArtifactWriteScope.Current)] = time.GetTimestamp();
            if (_storedAt.Count >= _pruneCount)
                Prune();
        }
    }

    /// <summary>Ends the protection of files that were stored outside a scope, now that a reference protects them.</summary>
    public void MarkReferenced(IEnumerable<ArtifactId> artifacts)
    {
        lock (_lock)
        {
            foreach (var id in artifacts)
                _storedAt.Remove((id, null));
        }
    }

    /// <summary>Returns the candidates that are protected.</summary>
    public ArtifactId[] Find(IEnumerable<ArtifactId> candidates)
    {
        lock (_lock)
        {
            Prune();
            return [.. _storedAt.Keys.Select(key => key.Id).Intersect(candidates)];
        }
    }

    private void Prune()
    {
        foreach (var (key, storedAt) in _storedAt)
        {
            if (
                key.Scope is { HasEnded: true }
                || time.GetElapsedTime(storedAt)
                    > (key.Scope is null ? UnscopedLifetime : ScopedLifetime)
            )
                _storedAt.Remove(key);
        }

        _pruneCount = Math.Max(MinPruneCount, 2 * _storedAt.Count);
    }
}
