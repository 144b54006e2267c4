using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Trust;

namespace OrleansMl.Services.Projects;

/// <summary>
/// Measures the bytes that a project stores, and enforces its quota. Usage is computed from the artifact references that garbage
/// collection relies on, so no counter can drift after a crash. Thread-safe.
/// </summary>
public sealed class ProjectStorage(
    IProjects projects,
    IArtifactReferences references,
    Lazy<IArtifactStore> store,
    TimeProvider time
) : IStorageUsage
{
    private const int MaxCachedSizes = 500_000;
    private const int ConcurrentLookups = 16;
    private static readonly TimeSpan EstimateLifetime = TimeSpan.FromSeconds(5);

    // Files of other tasks, such as uploads and search trials, are temporary and are not counted.
    private static readonly string[] CountedOwners =
    [
        "dataset/",
        "model/",
        "feature/",
        "votes/",
        "run/",
        "job/",
        "federated/",
        ITrackedFiles.OwnerPrefix,
    ];

    // An artifact is named by its content, so its size never changes.
    private readonly ConcurrentDictionary<ArtifactId, long> _sizes = new();
    private readonly ConcurrentDictionary<string, Estimate> _estimates = new();

    /// <inheritdoc/>
    public async Task<long> GetStoredBytesAsync(
        string project,
        CancellationToken cancellationToken
    ) => await SumAsync(await ListAsync(project, cancellationToken), cancellationToken);

    /// <summary>Rejects a new task whose project has used up its quota. The size of a task's output is not known in advance.</summary>
    /// <param name="name">The task's ID, or the name of a resource that it writes.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ConflictException">The quota is used up.</exception>
    public async Task RequireFreeSpaceAsync(string name, CancellationToken cancellationToken)
    {
        var project = projects.OwnerOf(name);
        if (projects.QuotasOf(project).StoredBytes is not { } quota)
            return;

        var used = await GetStoredBytesAsync(project, cancellationToken);
        if (used >= quota)
            throw QuotaExceeded(project, used, quota, $"nothing can be stored for '{name}'");
    }

    /// <summary>Rejects a new task that would store a version if its project has used up its quota.</summary>
    /// <exception cref="ConflictException">The quota is used up.</exception>
    public Task RequireFreeSpaceAsync(
        string task,
        IEnumerable<ResourceUse> uses,
        CancellationToken cancellationToken
    ) =>
        projects.QuotasOf(projects.OwnerOf(task)).StoredBytes is not null
        && uses.Any(use => use.Access is ResourceAccess.Store)
            ? RequireFreeSpaceAsync(task, cancellationToken)
            : Task.CompletedTask;

    /// <summary>Rejects a new version whose files would exceed its project's quota. Files that the project already stores are free.</summary>
    /// <param name="name">The dataset or model.</param>
    /// <param name="files">The version's files.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ConflictException">The files do not fit.</exception>
    public Task RequireSpaceForAsync(
        string name,
        IEnumerable<ArtifactId> files,
        CancellationToken cancellationToken
    ) =>
        RequireSpaceAsync(
            projects.OwnerOf(name),
            $"the new version of '{name}'",
            files,
            cancellationToken
        );

    /// <summary>Rejects files of a run or logged model that would exceed a project's quota.</summary>
    /// <exception cref="ConflictException">The files do not fit.</exception>
    public async Task RequireSpaceForFilesAsync(
        string project,
        IEnumerable<ArtifactId> files,
        CancellationToken cancellationToken
    )
    {
        if (projects.QuotasOf(project).StoredBytes is not { } quota)
            return;

        // A folder is uploaded file by file, and counting the project for each file would take quadratic time.
        HashSet<ArtifactId> distinct = [.. files];
        if (!TryAddToEstimate(project, quota, await SumAsync(distinct, cancellationToken)))
            await RequireSpaceAsync(project, "the artifact", distinct, cancellationToken);
    }

    /// <summary>Admits bytes without counting. Half of the free space is left for writes that the estimate misses, such as other silos'.</summary>
    private bool TryAddToEstimate(string project, long quota, long bytes)
    {
        while (
            _estimates.TryGetValue(project, out var known)
            && time.GetElapsedTime(known.CountedAt) < EstimateLifetime
            && known.Added + bytes <= (quota - known.Counted) / 2
        )
        {
            if (_estimates.TryUpdate(project, known with { Added = known.Added + bytes }, known))
                return true;
        }
        return false;
    }

    private async Task RequireSpaceAsync(
        string project,
        string subject,
        IEnumerable<ArtifactId> files,
        CancellationToken cancellationToken
    )
    {
        if (projects.QuotasOf(project).StoredBytes is not { } quota)
            return;

        var stored = await ListAsync(project, cancellationToken);
        var used = await SumAsync(stored, cancellationToken);
        var added = await SumAsync(files.Except(stored), cancellationToken);
        if (added > 0 && used + added > quota)
            throw QuotaExceeded(
                project,
                used,
                quota,
                $"{subject}, which needs {added:N0} more bytes, was not created"
            );

        _estimates[project] = new(used + added, Added: 0, time.GetTimestamp());
    }

    private async Task<HashSet<ArtifactId>> ListAsync(
        string project,
        CancellationToken cancellationToken
    )
    {
        HashSet<ArtifactId> artifacts = [];
        foreach (var kind in CountedOwners)
        {
            var prefix = kind + projects.Qualify(project, "");
            foreach (var (owner, artifact) in await references.ListAsync(prefix, cancellationToken))
            {
                // The default project has no prefix, so its list includes the other projects.
                if (prefix != kind || projects.OwnerOf(owner.AsSpan(kind.Length)) == project)
                    artifacts.Add(artifact);
            }
        }
        return artifacts;
    }

    private async Task<long> SumAsync(
        IEnumerable<ArtifactId> artifacts,
        CancellationToken cancellationToken
    )
    {
        if (_sizes.Count > MaxCachedSizes)
            _sizes.Clear();

        var sum = 0L;
        foreach (var batch in artifacts.Chunk(ConcurrentLookups))
            sum += (
                await Task.WhenAll(
                    batch.Select(artifact => GetSizeAsync(artifact, cancellationToken))
                )
            ).Sum();
        return sum;
    }

    private async Task<long> GetSizeAsync(ArtifactId artifact, CancellationToken cancellationToken)
    {
        if (_sizes.TryGetValue(artifact, out var bytes))
            return bytes;

        return await store.Value.FindAsync(artifact, cancellationToken) is { } found
            ? _sizes[artifact] = found.Bytes
            : 0;
    }

    private static ConflictException QuotaExceeded(
        string project,
        long used,
        long quota,
        string consequence
    ) =>
        new(
            $"Project '{project}' stores {used:N0} bytes and has a quota of {quota:N0} bytes, so {consequence}. Delete dataset versions that are no longer needed, or ask a cluster administrator to raise the quota."
        );

    /// <summary>A project's last count, and the bytes that this silo has admitted since.</summary>
    private sealed record Estimate(long Counted, long Added, long CountedAt);
}
