using System.Collections.Concurrent;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Erasure;

/// <summary>Provides the erased values that new rows and events must not bring back.</summary>
public sealed class Suppressions(IErasureStore store, IProjects projects, TimeProvider time)
{
    /// <summary>How long <see cref="FindCachedAsync"/> may overlook a new erasure.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(1);

    private volatile Loaded? _loaded;

    /// <summary>
    /// Returns the values that are suppressed in a resource, or null if there are none. The instance stays the same until an erasure is
    /// added or removed.
    /// </summary>
    public async Task<ErasedValues?> FindAsync(string resource, CancellationToken cancellationToken)
    {
        var checkedAt = time.GetTimestamp();
        var revision = await store.GetRevisionAsync(cancellationToken);
        var loaded = _loaded;
        if (loaded is null || loaded.Revision != revision)
            loaded = new(
                revision,
                [.. (await store.ListAsync(cancellationToken)).Select(erasure => erasure.Record)],
                new()
            );

        _loaded = loaded with { CheckedAt = checkedAt };
        return loaded.For(projects.OwnerOf(resource));
    }

    /// <summary>Returns the same as <see cref="FindAsync"/>, usually without a database query.</summary>
    public ValueTask<ErasedValues?> FindCachedAsync(
        string resource,
        CancellationToken cancellationToken
    ) =>
        _loaded is { } loaded && time.GetElapsedTime(loaded.CheckedAt) < MaxAge
            ? new(loaded.For(projects.OwnerOf(resource)))
            : new(FindAsync(resource, cancellationToken));

    private sealed record Loaded(
        (long, long) Revision,
        List<ErasureRecord> Records,
        ConcurrentDictionary<string, ErasedValues?> ByProject
    )
    {
        public long CheckedAt { get; init; }

        public ErasedValues? For(string project) => ByProject.GetOrAdd(project, Create);

        private ErasedValues? Create(string project) =>
            Records.FindAll(record => (record.Project ?? project) == project)
                is { Count: > 0 } records
                ? new(records)
                : null;
    }
}
