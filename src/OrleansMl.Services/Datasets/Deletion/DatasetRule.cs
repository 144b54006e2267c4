using System.Collections.Concurrent;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Deletion.Rules;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Services.Datasets.Deletion;

internal sealed class DatasetRule(
    IGrainFactory grains,
    ResourceUsers users,
    IStoredStates states,
    TrashRows trash,
    Derivations derivations,
    LineageStubs stubs,
    TaskRuntimes tasks
) : GrainRule<IDatasetGrain>(DeletionKinds.Dataset, grains)
{
    // Listing a dataset's versions takes a query for each, so a list is kept until the dataset changes.
    private readonly ConcurrentDictionary<string, KnownVersions> _known = new();

    public override Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan) =>
        scan.ListAsync(CatalogKinds.Dataset, Kind);

    public override async Task<IEnumerable<ListedResource>> ListVersionsAsync(
        IReadOnlySet<string> names,
        ClusterScan scan
    )
    {
        foreach (var name in _known.Keys.Except(names))
            _known.TryRemove(name, out _);

        List<ListedResource> listed = [];
        foreach (var dataset in await scan.ReadAsync<DatasetSummary>(CatalogKinds.Dataset))
        {
            // The only version of a dataset never expires.
            if (dataset.Versions < 2 || !names.Contains(dataset.Name))
                continue;

            var resource = new ResourceRef(Kind, dataset.Name);
            var stamp =
                $"{dataset.UpdatedAt:O} {string.Join(',', (await GetAsync(resource, scan))?.Versions ?? [])}";
            if (!_known.TryGetValue(dataset.Name, out var known) || known.Stamp != stamp)
            {
                known = new(stamp, await ReadVersionsAsync(resource, scan));
                _known[dataset.Name] = known;
            }

            listed.AddRange(known.Versions);
        }

        return listed;
    }

    public override async Task<IEnumerable<ResourceRef>> ListInUseAsync(
        IReadOnlyList<ListedResource> expired,
        ClusterScan scan
    ) =>
        (await scan.ReadAsync<DatasetSummary>(CatalogKinds.Dataset)).Select(dataset =>
            new ResourceRef(Kind, dataset.Name).At(dataset.LatestVersion)
        );

    public override async Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    )
    {
        if (await GetAsync(resource, scan) is not { Versions: [_, ..] } dataset)
            return null;

        var description = new ResourceDescription
        {
            Attachments = [.. await scan.FindTasksAsync(resource)],
            Dependents =
            [
                .. await users.FindAsync(
                    resource,
                    scan,
                    _ => dataset.LatestVersion,
                    isOnlyVersion: dataset.Versions.Count == 1
                ),
            ],
            HidesSize = dataset.Privacy is { IsPrivate: true },
        };
        if (resource.Version() is not { } version)
            return description with { Parts = [.. dataset.Versions.Select(resource.At)] };
        if (!dataset.Versions.Contains(version))
            return null;

        var holds = dataset.Holds.Where(hold => hold.Version == version).ToList();
        var hasSkippedRows = await HasSkippedRowsAsync(resource, version, dataset, scan);
        return description with
        {
            Dependents =
            [
                .. await FindDependentsAsync(resource, holds, scan),
                .. (
                    await scan.OnceAsync($"forecasts of {dataset.Name}", () =>
                        ListReadersAsync(dataset, scan)
                    )
                )[version],
                .. description.Dependents,
            ],

            // Versions after the latest are blocked and await a decision.
            IsRetained = version >= dataset.LatestVersion || hasSkippedRows,
            Notes =
                hasSkippedRows
                    ?
                    [
                        "This version is blocked, and later syncs continue after its rows. Only a full sync (--full) reads them again.",
                    ]
                : version < dataset.LatestVersion
                    ? ["Versions that were appended to this one keep its rows."]
                : [],
        };
    }

    public override Task<bool> IsReplacedAsync(ResourceRef resource, ClusterScan scan) =>
        Task.FromResult(false);

    public override Task<IReadOnlyList<string>> ListOwnersAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<string>>([$"dataset/{resource.Name}"]);

    public override async Task TrashAsync(
        ResourceRef resource,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        await base.TrashAsync(resource, force, by, cancellationToken);
        await stubs.MarkAsync(NodeOf(resource), isDeleted: true, cancellationToken);
    }

    public override async Task RestoreAsync(
        ResourceRef resource,
        string by,
        CancellationToken cancellationToken
    )
    {
        await base.RestoreAsync(resource, by, cancellationToken);
        await stubs.MarkAsync(NodeOf(resource), isDeleted: false, cancellationToken);
    }

    public override async Task PurgeAsync(ResourceRef resource, CancellationToken cancellationToken)
    {
        await base.PurgeAsync(resource, cancellationToken);
        await stubs.PurgeAsync(NodeOf(resource), cancellationToken);
    }

    private async Task<List<ListedResource>> ReadVersionsAsync(
        ResourceRef resource,
        ClusterScan scan
    )
    {
        List<ListedResource> listed = [];
        foreach (var version in (await GetAsync(resource, scan))?.Versions ?? [])
        {
            // The lineage is much smaller than the manifest, but it may not be indexed yet.
            var createdAt = (await stubs.FindAsync(NodeOf(resource.At(version)), scan.Token))?.At
                ?? (await GrainOf(resource).GetPublicVersionAsync(version, scan.Token))?.CreatedAt;
            if (createdAt is { } at)
                listed.Add(new(resource.At(version), at, resource.Name, resource));
        }

        return listed;
    }

    /// <summary>Returns whether a blocked version has the only copy of rows that later syncs count as read.</summary>
    private async Task<bool> HasSkippedRowsAsync(
        ResourceRef resource,
        int version,
        DatasetSnapshot dataset,
        ClusterScan scan
    ) =>
        version < dataset.Versions[^1]
        && version > dataset.Latest?.Sync?.ReplacedVersion
        && dataset.Verdicts.Any(verdict => verdict.Version == version && verdict.IsBlocked)
        && await GrainOf(resource).GetPublicVersionAsync(version, scan.Token)
            is { Sync: not null, Origin.Source: not null };

    private async Task<List<Dependent>> FindDependentsAsync(
        ResourceRef version,
        List<DatasetHold> holds,
        ClusterScan scan
    )
    {
        List<Dependent> dependents = [];
        foreach (var hold in holds)
        {
            var holder = ResourceRefs.OfHolder(hold.Holder);
            var isTrashed =
                holder is { Kind: DeletionKinds.Model }
                && await trash.FindAsync(holder, scan.Token) is not null;

            // A model in the trash needs its data again when it is restored.
            dependents.Add(
                new(isTrashed ? $"{hold.Holder} (in the trash)" : hold.Holder, holder, !isTrashed)
                {
                    Retains = true,
                }
            );
        }

        foreach (var model in await ListMonitoringAsync(version, scan))
            dependents.Add(
                new($"the drift monitoring of model '{model}'", new(DeletionKinds.Model, model))
            );

        foreach (var step in await derivations.FindUsesAsync(NodeOf(version), scan.Token))
        {
            if (step.DeletedAt is not null || step.Made.Split('/') is not ["data", var name])
                continue;

            // A model that uses features holds only the joined training set, but retraining it needs the source.
            var derived = new ResourceRef(Kind, name);
            var isTrainingSet =
                step.Operation == "join"
                && (await GetAsync(derived, scan))?.Holds.Any(hold =>
                    hold.Version == derived.Version()
                    && !(
                        ResourceRefs.OfHolder(hold.Holder) is { } holder
                        && scan.Planned.GetValueOrDefault(holder)
                    )
                ) == true;
            dependents.Add(new(derived) { IsBlocking = false, Retains = isTrainingSet });
        }

        return dependents;
    }

    /// <summary>Lists the models whose history did not follow a replacement of the dataset, by the version that they still read.</summary>
    private async Task<ILookup<int, Dependent>> ListReadersAsync(
        DatasetSnapshot dataset,
        ClusterScan scan
    )
    {
        List<(int Version, Dependent Model)> readers = [];
        var root = dataset.Latest is { } latest ? HistoryCandidate.Of(latest).Root : 0;
        foreach (var hold in dataset.Holds.Where(hold => hold.Version < root))
        foreach (var task in TaskRegistry.All)
        {
            if (
                tasks.Of(task).History is { } history
                && ResourceRefs.OfHolder(hold.Holder) is { Kind: DeletionKinds.Model } model
                && ModelVersionId.TryParse(model.Name, null, out var id)
                && await history.FindSourceAsync(id, scan.Token) is { } source
                && source.Version != hold.Version
                && source.Version < root
            )
                readers.Add(
                    (
                        source.Version,
                        new($"the history of {task.Key} '{id}'", model, IsBlocking: false)
                        {
                            Retains = true,
                        }
                    )
                );
        }
        return readers.ToLookup(reader => reader.Version, reader => reader.Model);
    }

    private Task<DatasetSnapshot?> GetAsync(ResourceRef resource, ClusterScan scan) =>
        scan.OnceAsync(resource.Whole().Name, () => GrainOf(resource).GetAsync(scan.Token));

    private static string NodeOf(ResourceRef version) => $"data/{version.Name}";

    private sealed record KnownVersions(string Stamp, List<ListedResource> Versions);

    /// <summary>Lists the models whose drift monitoring has a dataset version as its reference.</summary>
    private async Task<IEnumerable<string>> ListMonitoringAsync(
        ResourceRef version,
        ClusterScan scan
    )
    {
        // Calling the grains instead would activate one for every model.
        var policies = await scan.OnceAsync("policies", () =>
            states.ListAsync<StoredPolicy>("model-serving", scan.Token)
        );
        var monitoring = policies
            .Where(model => $"{model.State.Policy.Watch?.Reference}" == version.Name)
            .Select(model => model.Key)
            .ToHashSet();
        if (monitoring.Count == 0)
            return [];

        // A model in the trash keeps its policy.
        return (await scan.ReadAsync<ModelSummary>(CatalogKinds.Model))
            .Select(model => model.Name)
            .Where(monitoring.Contains);
    }

    private sealed record StoredPolicy(ServingPolicy Policy);
}
