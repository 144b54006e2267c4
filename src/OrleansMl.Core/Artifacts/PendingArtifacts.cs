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
    private readonly Dictionary<Guid, Claim> _claims = [];
    private int _pruneCount = MinPruneCount;

    /// <summary>How long a claim delays writers if its collection never releases it.</summary>
    public static TimeSpan ClaimLifetime { get; } = TimeSpan.FromMinutes(2);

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

    /// <summary>Protects a file like <see cref="Add"/>, and waits for the collections that may already be deleting it.</summary>
    public async Task AddAndWaitAsync(ArtifactId id, CancellationToken cancellationToken)
    {
        Add(id);
        Task[] releases;
        lock (_lock)
            releases =
            [
                .. _claims
                    .Values.Where(claim => claim.Files.Contains(id) && !IsExpired(claim))
                    .Select(claim => claim.Released.Task),
            ];

        await Task.WhenAll(releases)
            .WaitAsync(ClaimLifetime, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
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
    /// <param name="candidates">The files that a collection wants to delete.</param>
    /// <param name="collection">If set, that collection claims the other candidates, and releases its previous claim.</param>
    public ArtifactId[] Find(IReadOnlyCollection<ArtifactId> candidates, Guid? collection = null)
    {
        lock (_lock)
        {
            Prune();
            ArtifactId[] pending = [.. _storedAt.Keys.Select(key => key.Id).Intersect(candidates)];

            foreach (
                var (id, claim) in _claims.Where(each =>
                    each.Key == collection || IsExpired(each.Value)
                )
            )
            {
                claim.Released.SetResult();
                _claims.Remove(id);
            }

            if (collection is { } claimant && candidates.Count > 0)
                _claims[claimant] = new([.. candidates.Except(pending)], time.GetTimestamp());
            return pending;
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

    private bool IsExpired(Claim claim) => time.GetElapsedTime(claim.At) > ClaimLifetime;

    private sealed record Claim(HashSet<ArtifactId> Files, long At)
    {
        public TaskCompletionSource Released { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
