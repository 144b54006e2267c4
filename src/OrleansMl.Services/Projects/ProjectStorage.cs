using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Projects;

/// <summary>Measures the bytes that a project stores, and enforces its quota. Thread-safe.</summary>
public sealed class ProjectStorage(
    IProjects projects,
    ProjectFiles stored,
    ArtifactSizes sizes,
    TimeProvider time,
    ISharedAdmissions? shared = null
) : IStorageUsage, IDisposable
{
    // The outputs of running tasks are not admitted one by one, so a count goes out of date.
    private static readonly TimeSpan CountLifetime = TimeSpan.FromSeconds(5);

    // One admission at a time: each holds a database connection while it uses a second one.
    private readonly SemaphoreSlim _turn = new(1);
    private readonly Dictionary<string, long> _admitted = [];
    private readonly ConcurrentDictionary<string, Count> _counts = new();

    /// <inheritdoc/>
    public async Task<long> GetStoredBytesAsync(
        string project,
        CancellationToken cancellationToken
    ) =>
        await sizes.SumAsync(
            (await stored.ListAsync(project, cancellationToken)).Keys,
            cancellationToken
        );

    /// <summary>Rejects a new task whose project has used up its quota. The size of a task's output is not known in advance.</summary>
    /// <param name="name">The task's ID, or the name of a resource that it writes.</param>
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

    /// <summary>Adds the files of a new version to its project, if they fit. Files that the project already stores are free.</summary>
    /// <param name="name">The dataset or model.</param>
    /// <param name="files">The version's files.</param>
    /// <param name="reference">Writes the references to the files. No other admission for the project runs meanwhile.</param>
    /// <exception cref="ConflictException">The files do not fit.</exception>
    public Task AdmitVersionAsync(
        string name,
        IReadOnlyCollection<ArtifactId> files,
        Func<Task> reference,
        CancellationToken cancellationToken
    ) =>
        AdmitAsync(
            projects.OwnerOf(name),
            $"the new version of '{name}'",
            files,
            reference,
            cancellationToken
        );

    /// <summary>Adds files of a run or logged model to a project, like <see cref="AdmitVersionAsync"/>.</summary>
    /// <exception cref="ConflictException">The files do not fit.</exception>
    public Task AdmitFilesAsync(
        string project,
        IEnumerable<ArtifactId> files,
        Func<Task> reference,
        CancellationToken cancellationToken
    ) => AdmitAsync(project, "the artifact", [.. files], reference, cancellationToken);

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();

    private async Task AdmitAsync(
        string project,
        string subject,
        IReadOnlyCollection<ArtifactId> files,
        Func<Task> reference,
        CancellationToken cancellationToken
    )
    {
        if (projects.QuotasOf(project).StoredBytes is not { } quota)
        {
            _counts.TryRemove(project, out _);
            await reference();
            return;
        }

        // Looking up sizes in a remote store is slow, so they are cached before the lock is taken.
        var bytes = await sizes.SumAsync(files, cancellationToken);
        if (!_counts.ContainsKey(project))
            await GetStoredBytesAsync(project, cancellationToken);

        await RunExclusiveAsync(project, CheckAndReferenceAsync, cancellationToken);

        async Task<long> CheckAndReferenceAsync(long admitted)
        {
            if (!HasAmpleSpace(project, quota, admitted + bytes))
            {
                var existing = (await stored.ListAsync(project, cancellationToken)).Keys;
                var used = await sizes.SumAsync(existing, cancellationToken);
                _counts[project] = new(used, admitted, time.GetTimestamp());

                bytes = await sizes.SumAsync(existing.Concat(files), cancellationToken) - used;
                if (bytes > 0 && used + bytes > quota)
                    throw QuotaExceeded(
                        project,
                        used,
                        quota,
                        $"{subject}, which needs {bytes:N0} more bytes, was not created"
                    );
            }

            await reference();
            return admitted + bytes;
        }
    }

    // A folder is uploaded file by file, and counting the project for each file would take quadratic time.
    private bool HasAmpleSpace(string project, long quota, long admitted) =>
        _counts.TryGetValue(project, out var count)
        && time.GetElapsedTime(count.At) < CountLifetime
        && admitted - count.Admitted <= (quota - count.Used) / 2;

    private async Task RunExclusiveAsync(
        string project,
        Func<long, Task<long>> admit,
        CancellationToken cancellationToken
    )
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (shared is null)
                _admitted[project] = await admit(_admitted.GetValueOrDefault(project));
            else
                await shared.RunAsync(project, admit, cancellationToken);
        }
        finally
        {
            _turn.Release();
        }
    }

    private static ConflictException QuotaExceeded(
        string project,
        long used,
        long quota,
        string consequence
    ) =>
        new(
            $"Project '{project}' stores {used:N0} bytes and has a quota of {quota:N0} bytes, so {consequence}. Run 'oml storage show' to see what uses the space. Delete and purge what is no longer needed, or ask a cluster administrator to raise the quota."
        );

    /// <summary>A project's last count, and the total of admitted bytes at that time.</summary>
    private sealed record Count(long Used, long Admitted, long At);
}
