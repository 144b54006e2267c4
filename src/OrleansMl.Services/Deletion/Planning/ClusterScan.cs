using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>Caches what one operation reads about the cluster, so that planning many resources reads each list once. Not thread-safe.</summary>
internal sealed class ClusterScan(
    ICatalog catalog,
    WorkKinds kinds,
    CancellationToken cancellationToken
)
{
    // For more models than this, reading all versions in pages takes fewer statements than a query for each model.
    private const int MaxSeparateReads = 10;

    private readonly Dictionary<(Type, string), object?> _cached = [];

    public CancellationToken Token => cancellationToken;

    /// <summary>The resources that earlier plans of this operation delete, and whether they purge them. Later plans take that as done.</summary>
    public Dictionary<ResourceRef, bool> Planned { get; } = [];

    public async Task<T> OnceAsync<T>(string key, Func<Task<T>> read)
    {
        if (!_cached.TryGetValue((typeof(T), key), out var value))
        {
            value = await read();
            _cached[(typeof(T), key)] = value;
        }

        return (T)value!;
    }

    /// <summary>Returns the summaries of a catalog kind, newest first.</summary>
    public Task<IReadOnlyList<T>> ReadAsync<T>(string kind, string prefix = "") =>
        OnceAsync($"{kind} {prefix}", () => catalog.ReadAllAsync<T>(new(kind, [], prefix), Token));

    /// <summary>Returns the summaries of the versions of some models.</summary>
    public async Task<IEnumerable<ModelVersionSummary>> ReadVersionsAsync(
        IReadOnlySet<string> models
    )
    {
        if (models.Count > MaxSeparateReads)
            return (await ReadAsync<ModelVersionSummary>(CatalogKinds.ModelVersion)).Where(
                version => models.Contains(version.Id.Name)
            );

        List<ModelVersionSummary> versions = [];
        foreach (var model in models)
            versions.AddRange(
                await ReadAsync<ModelVersionSummary>(CatalogKinds.ModelVersion, $"{model}@")
            );

        return versions;
    }

    /// <summary>Returns the summaries of the runs, jobs or tasks that have not ended.</summary>
    public Task<IReadOnlyList<T>> ReadActiveAsync<T>(string kind) =>
        OnceAsync(kind, () =>
            catalog.ReadAllAsync<T>(
                new(kind, ["Queued", "Preparing", "Running", "Paused", "Registering"]),
                Token
            )
        );

    /// <summary>Lists the rows of a catalog kind as resources that never expire.</summary>
    public async Task<IEnumerable<ListedResource>> ListAsync(string catalogKind, string kind) =>
        (await catalog.ListAllAsync(new(catalogKind, []), Token)).Select(row => new ListedResource(
            new(kind, row.Key),
            row.CreatedAt
        ));

    /// <summary>Lists the tasks that are deleted with a model or dataset, or with one version.</summary>
    public async Task<IEnumerable<ResourceRef>> FindTasksAsync(ResourceRef subject)
    {
        var tasks = await OnceAsync("subjects", async () =>
            (await ReadAsync<WorkSummary>(CatalogKinds.Work)).ToLookup(task => task.Subject)
        );
        return tasks[subject.Name]
            .Where(task => kinds.TraitsOf(task.Kind).DeletedWith == subject.Kind)
            .Select(task => new ResourceRef(DeletionKinds.Task, task.Id));
    }
}
