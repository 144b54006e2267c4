using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Grains.Datasets;

/// <summary>Manages a dataset's versions and the holds that protect them from deletion.</summary>
/// <remarks>
/// Like a model registration, a commit is persisted as pending before its side effects run, and as done afterwards. A deletion is
/// also persisted before anything is removed. If a silo fails midway, the next call completes the operation.
/// </remarks>
[GrainType("dataset")]
internal sealed partial class DatasetGrain(
    [PersistentState("dataset", GrainStorageNames.Default)] IPersistentState<DatasetState> storage,
    ICatalog catalog,
    IArtifactReferences references,
    IProjects projects,
    ProjectStorage quota,
    PrivateDatasets privateDatasets,
    Derivations derivations,
    IOptions<DatasetOptions> options,
    IFlowNotifier notices,
    IRowExpressions sql,
    TimeProvider time,
    IGrainContext context,
    IGrainFactory grains,
    ILogger<DatasetGrain> logger
) : Grain, IDatasetGrain, IMovableGrain
{
    private readonly DatasetStore _state = new(
        context.GrainId.Key.ToString(),
        new(storage, context, logger),
        grains
    );
    private readonly CatalogPublisher _catalog = new(context, catalog, logger);
    private readonly DatasetOptions _options = options.Value;

    private string Name => this.GetPrimaryKeyString();

    private int LatestVersion => _state.Current.Newest()?.Version ?? 0;

    private DatasetCommits Commits => new(Name, _options, time);

    private ManifestStore Manifests => _state.Manifests;

    private DatasetHolds Holds => new(Name, projects);

    void IMovableGrain.MoveTo(SiloAddress silo) => _state.MoveTo(silo);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (_state.Current.LastVersion > 0)
            await _catalog.PublishAsync(BuildCatalogChange);
    }

    public async Task<DatasetManifest> CommitAsync(
        DatasetCommit commit,
        CancellationToken cancellationToken
    )
    {
        DatasetChecks.Check(Name, commit);
        if (!commit.IsImport)
            RequirePublic();
        await CompletePendingAsync(cancellationToken);
        if (
            _state.Current.Commands.FirstOrDefault(c => c.CommandId == commit.CommandId) is
            { } previous
        )
        {
            var original = await ReadVersionAsync(previous.Version, cancellationToken);
            return _state.Current.Conceal(Commits.Replay(previous, commit, original));
        }

        var state = _state.Current;
        if (state.Versions.Count >= _options.VersionLimit)
            throw new ConflictException(
                $"Dataset '{Name}' has {state.Versions.Count} versions, the maximum allowed ({DatasetOptions.Section}:{nameof(DatasetOptions.VersionLimit)}); delete one first."
            );

        PersonalDataChecks.CheckCommit(Name, commit, state.PersonalColumns);
        commit = await WithSyncAsync(commit, cancellationToken);
        var manifest = await BuildManifestAsync(commit, cancellationToken);
        DatasetChecks.CheckRows(manifest);
        DatasetChecks.CheckSize(manifest, _options.MaxManifestBytes);
        var packed = await Manifests.PackAsync(manifest, cancellationToken);
        var artifacts = DatasetCommits.FilesOf(manifest);
        // Blocking and unblocking rows must work even if the quota is used up.
        await (
            commit.Revision is null
                ? quota.AdmitVersionAsync(Name, artifacts, ReferenceAsync, cancellationToken)
                : ReferenceAsync()
        );

        await StatisticsCache.DropReplacedAsync(references, Name, commit, cancellationToken);
        var pending = DatasetCommits.Begin(commit, manifest, packed);
        await _state.CommitAsync(state with { Pending = pending });
        await CompletePendingAsync(cancellationToken);
        return _state.Current.Conceal(manifest);

        async Task ReferenceAsync()
        {
            var owner = $"dataset/{manifest.Id}";
            if (
                commit.AppendTo is not null
                && await ReadVersionAsync(state.LastVersion, cancellationToken) is { } last
            )
                await references.AddNextVersionAsync(
                    owner,
                    artifacts,
                    DatasetCommits.FilesOf(last),
                    cancellationToken
                );
            else
                await references.AddAsync(owner, artifacts, cancellationToken);
        }
    }

    public async Task<DatasetSnapshot?> GetAsync(CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (state is { LastVersion: 0, Privacy: null })
            return null;

        var snapshot = state.ToSnapshot(Name);
        if (!IsPrivate)
            snapshot = snapshot with { Latest = await ReadVersionAsync(null, cancellationToken) };
        return projects.HideHolders(snapshot, ChangeNotes.Grant);
    }

    public Task<DatasetManifest?> GetVersionAsync(int? version, CancellationToken cancellationToken)
    {
        RequirePublic();
        return ReadVersionAsync(version, cancellationToken);
    }

    public async Task HoldAsync(DatasetHold hold, CancellationToken cancellationToken)
    {
        if (
            string.IsNullOrWhiteSpace(hold.Holder)
            || hold.Holder.Length > CommandIds.MaxLength + 10
        )
            throw new InvalidInputException(
                $"Cannot record that '{hold.Holder}' uses dataset '{Name}', because that ID is empty or too long."
            );

        var state = _state.Current;
        if (!HasVersion(hold.Version))
            throw VersionNotFound(hold.Version);
        if (state.Holds.Contains(hold))
            return;
        if (state.Holds.Count >= _options.HoldLimit)
            throw new ConflictException(
                $"Dataset '{Name}' has reached its reference limit: {state.Holds.Count} runs and model versions already use it."
            );

        await _state.CommitAsync(state with { Holds = [.. state.Holds, hold] });
    }

    public async Task ReleaseAsync(string holder, CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (state.Holds.Any(hold => hold.Holder == holder))
            await _state.CommitAsync(
                state with
                {
                    Holds = [.. state.Holds.Where(hold => hold.Holder != holder)],
                }
            );
    }

    private async Task<DatasetManifest> BuildManifestAsync(
        DatasetCommit commit,
        CancellationToken cancellationToken
    )
    {
        DatasetManifest? parent = null;
        if (commit.Revision is not null)
            await CheckRevisionAsync(commit, cancellationToken);
        else if (commit.AppendTo is { } appendTo)
        {
            parent = await GetAppendParentAsync(appendTo, cancellationToken);
            DatasetChecks.CheckAppend(parent, commit);
        }

        return Commits.BuildManifest(_state.Current, commit, parent);
    }

    private async Task<DatasetManifest> GetAppendParentAsync(
        int appendTo,
        CancellationToken cancellationToken
    )
    {
        if (!HasVersion(appendTo))
            throw VersionNotFound(appendTo);
        if (appendTo != LatestVersion)
            throw new ConflictException(
                $"Cannot append rows to version {appendTo} of dataset '{Name}', because the newest version is {LatestVersion}. Repeat the import to append to the newest version."
            );

        return await Manifests.ReadAsync(appendTo, cancellationToken)
            ?? throw new UnavailableException(
                $"The manifest of dataset {Name}@{appendTo} can't be read; try again."
            );
    }

    /// <summary>Finishes pending deletions and the pending commit, if any. Every step is idempotent.</summary>
    private async Task CompletePendingAsync(CancellationToken cancellationToken)
    {
        await CompleteDeletionsAsync(cancellationToken);
        if (_state.Current.Pending is not { } pending)
            return;

        var manifest = await Manifests.CreateAsync(pending, cancellationToken);
        await derivations.RecordAsync(LineageNodeIds.Describe(manifest), cancellationToken);
        // Notify before marking the commit as done, so that the next call notifies again after a failure.
        // Subscribers read the dataset only after this call has returned.
        await notices.NotifyAsync(Notices.Data(Name), cancellationToken);

        await _state.CommitAsync(Commits.Complete(_state.Current, pending, manifest));
        LogCommitted(manifest.Id, manifest.Rows, manifest.Bytes);
        await _catalog.PublishAsync(BuildCatalogChange);
    }

    private async Task CompleteDeletionsAsync(CancellationToken cancellationToken)
    {
        var deleting = _state.Current.Deleting;
        if (deleting.Count == 0)
            return;

        // The cache holds only what the newest version was computed from.
        if (deleting.Any(version => _state.Current.Versions.All(kept => kept.Version < version)))
            await ShardCache.ClearAsync(references, $"dataset/{Name}", cancellationToken);

        await Manifests.DeleteAsync(deleting, cancellationToken);
        foreach (var version in deleting)
        {
            await references.ReleaseAsync($"dataset/{Name}@{version}", cancellationToken);
            LogDeleted(Name, version);
        }
        await _state.CommitAsync(_state.Current with { Deleting = [] });
    }

    private CatalogChange BuildCatalogChange() => _state.Current.ToCatalogChange(Name);

    private Task<DatasetManifest?> ReadVersionAsync(
        int? version,
        CancellationToken cancellationToken
    )
    {
        var number = version ?? LatestVersion;
        return HasVersion(number)
            ? Manifests.ReadAsync(number, cancellationToken)
            : Task.FromResult<DatasetManifest?>(null);
    }

    private bool HasVersion(int version) =>
        _state.Current.Versions.LastOrDefault(entry => entry.Version <= version)?.Version
        == version;

    private NotFoundException DatasetNotFound() => new($"Dataset '{Name}' was not found.");

    private NotFoundException VersionNotFound(int version) =>
        _state.Current.Versions is [.., var newest]
            ? new(
                $"Dataset '{Name}' has no version {version}; its newest version is {newest.Version}."
            )
            : DatasetNotFound();

    [LoggerMessage(
        LogLevel.Information,
        "Committed dataset {Version}: {Rows} rows, {Bytes} bytes."
    )]
    private partial void LogCommitted(DatasetVersionId version, long rows, long bytes);

    [LoggerMessage(LogLevel.Information, "Deleted dataset {Name}@{Version}.")]
    private partial void LogDeleted(string name, int version);
}
