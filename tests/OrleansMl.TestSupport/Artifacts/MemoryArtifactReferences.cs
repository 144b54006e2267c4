using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.TestSupport.Artifacts;

/// <summary>In-memory artifact references with fault injection.</summary>
public sealed class MemoryArtifactReferences(FaultPlan faults) : IArtifactReferences
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, HashSet<ArtifactId>> _owners = [];

    public IReadOnlySet<ArtifactId> Of(string owner)
    {
        lock (_gate)
            return _owners.TryGetValue(owner, out var held)
                ? held.ToHashSet()
                : new HashSet<ArtifactId>();
    }

    public Task AddAsync(
        string owner,
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    ) => Apply($"references {owner}", held => held.UnionWith(artifacts), owner);

    public Task RemoveAsync(
        string owner,
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    ) => Apply($"references {owner}", held => held.ExceptWith(artifacts), owner);

    public Task ReleaseAsync(string owner, CancellationToken cancellationToken) =>
        Apply($"references {owner}", held => held.Clear(), owner);

    public Task<IReadOnlySet<ArtifactId>> FindUnreferencedAsync(
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
            return Task.FromResult<IReadOnlySet<ArtifactId>>(
                artifacts.Where(id => !_owners.Values.Any(held => held.Contains(id))).ToHashSet()
            );
    }

    public Task<IReadOnlyList<(string Owner, ArtifactId Artifact)>> ListAsync(
        string ownerPrefix,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
            return Task.FromResult<IReadOnlyList<(string, ArtifactId)>>([
                .. _owners
                    .Where(owner => owner.Key.StartsWith(ownerPrefix, StringComparison.Ordinal))
                    .SelectMany(owner =>
                        owner.Value.Select(id => (owner.Key.TrimEnd([.. "0123456789"]), id))
                    )
                    .Distinct(),
            ]);
    }

    public Task<IReadOnlyList<string>> FindOwnersAsync(
        ArtifactId artifact,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
            return Task.FromResult<IReadOnlyList<string>>([
                .. _owners.Keys.Where(owner => _owners[owner].Contains(artifact)),
            ]);
    }

    public Task<IReadOnlyList<ArtifactReference>> ReadAsync(
        string ownerPrefix,
        CancellationToken cancellationToken
    ) => ReadAsync(reference => reference.Owner.StartsWith(ownerPrefix, StringComparison.Ordinal));

    public Task<IReadOnlyList<ArtifactReference>> ReadAsync(
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    ) => ReadAsync(reference => artifacts.Contains(reference.Artifact));

    private Task<IReadOnlyList<ArtifactReference>> ReadAsync(Func<ArtifactReference, bool> includes)
    {
        lock (_gate)
            return Task.FromResult<IReadOnlyList<ArtifactReference>>([
                .. _owners
                    .SelectMany(owner =>
                        owner.Value.Select(id => new ArtifactReference(owner.Key, id))
                    )
                    .Where(includes),
            ]);
    }

    private Task Apply(string name, Action<HashSet<ArtifactId>> change, string owner) =>
        faults.ApplyAsync(name, () =>
        {
            lock (_gate)
            {
                if (!_owners.TryGetValue(owner, out var held))
                    _owners[owner] = held = [];
                change(held);
            }
            return Task.CompletedTask;
        });
}
