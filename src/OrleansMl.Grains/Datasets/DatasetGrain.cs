using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Features;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Projects;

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
    IClusterUpgrade upgrade,
    IFlowNotifier notices,
    IRowExpressions sql,
    TimeProvider time,
    IGrainContext context,
    ILogger<DatasetGrain> logger
) : Grain, IDatasetGrain
{
    private const int MaxHoldersListed = 10;
    private const int MaxSourceLength = 500;
    private readonly DurableState<DatasetState> _state = new(storage, context, logger);
    private readonly CatalogPublisher _catalog = new(context, catalog, logger);
    private readonly DatasetOptions _options = options.Value;

    private string Name => this.GetPrimaryKeyString();

    /// <summary>The newest version that is not blocked.</summary>
    private DatasetVersionEntry? Newest =>
        _state.Current.Versions.LastOrDefault(entry => entry.Verdict is not { IsBlocked: true });

    private int LatestVersion => Newest?.Version ?? 0;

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
            return Conceal(await ReplayCommitAsync(previous, commit, cancellationToken));

        var state = _state.Current;
        if (state.Versions.Count >= _options.VersionLimit)
            throw new ConflictException(
                $"Dataset '{Name}' has {state.Versions.Count} versions, the maximum allowed; delete one first."
            );

        PersonalDataChecks.CheckCommit(Name, commit, state.PersonalColumns);
        var manifest = await BuildManifestAsync(commit, cancellationToken);
        DatasetChecks.CheckRows(manifest);
        DatasetChecks.CheckSize(manifest, _options.MaxManifestBytes);
        var artifacts = FilesOf(manifest);
        // Blocking and unblocking rows must work even if the quota is used up.
        await (
            commit.Revision is null
                ? quota.AdmitVersionAsync(Name, artifacts, ReferenceAsync, cancellationToken)
                : ReferenceAsync()
        );

        var pending = new PendingCommit
        {
            CommandId = commit.CommandId,
            Manifest = manifest,
            Revision = commit.Revision,
        };
        if (commit.Verdict is { } verdict)
            pending = pending with
            {
                Verdict = verdict with { Version = manifest.Id.Version, At = manifest.CreatedAt },
            };
        await _state.CommitAsync(state with { Pending = pending });
        await CompletePendingAsync(cancellationToken);
        return Conceal(manifest);

        Task ReferenceAsync() =>
            references.AddAsync($"dataset/{manifest.Id}", artifacts, cancellationToken);
    }

    public async Task<DatasetSnapshot?> GetAsync(CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (state is { LastVersion: 0, Privacy: null })
            return null;

        var snapshot = new DatasetSnapshot
        {
            Name = Name,
            LatestVersion = LatestVersion,
            Versions = [.. state.Versions.Select(entry => entry.Version)],
            Holds = state.Holds,
            Latest = Policy is null ? await ReadVersionAsync(null, cancellationToken) : null,
            Privacy = state.Privacy,
            Expectations = state.Expectations,
            PersonalColumns = state.PersonalColumns,
            Verdicts = Policy is null
                ? [.. state.Versions.Select(entry => entry.Verdict).OfType<DatasetVerdict>()]
                : [],
        };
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

    public async Task DeleteAsync(int? version, CancellationToken cancellationToken)
    {
        await CompletePendingAsync(cancellationToken);
        var state = _state.Current;
        // Deleting an already deleted version succeeds, so that retries are idempotent.
        if (state.LastVersion == 0 || version < 1 || version > state.LastVersion)
            throw version is { } number ? VersionNotFound(number) : DatasetNotFound();

        await RequireUnpinnedAsync(version, cancellationToken);
        var toDelete = state
            .Versions.Where(entry => version is null || entry.Version == version)
            .Select(entry => entry.Version)
            .ToList();
        var holders = state
            .Holds.Where(hold => toDelete.Contains(hold.Version))
            .Select(hold => $"{projects.DescribeHolder(Name, hold)} (version {hold.Version})")
            .Distinct()
            .ToList();
        if (holders.Count > 0)
            throw new ConflictException(
                $"Dataset '{Name}'{(version is null ? "" : $" version {version}")} is needed by {string.Join(", ", holders.Take(MaxHoldersListed))}{(holders.Count > MaxHoldersListed ? $" and {holders.Count - MaxHoldersListed} more" : "")}; nothing was deleted."
            );

        if (toDelete.Count > 0)
            await _state.CommitAsync(
                state with
                {
                    Versions =
                    [
                        .. state.Versions.Where(entry => !toDelete.Contains(entry.Version)),
                    ],
                    Deleting = [.. state.Deleting, .. toDelete],
                }
            );

        await CompleteDeletionsAsync(cancellationToken);
        await _catalog.PublishAsync(BuildCatalogChange);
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

        var id = new DatasetVersionId(Name, _state.Current.LastVersion + 1);
        DatasetShard[] shards =
        [
            .. (commit.ParentShards ?? parent?.Shards ?? []).SkipLast(commit.Rewrites),
            .. commit.NewShards.Select(shard =>
                commit.Revision is not null && shard.SinceVersion > 0
                    ? shard
                    : shard with
                    {
                        SinceVersion = id.Version,
                    }
            ),
        ];

        var packs = Core.Datasets.DatasetSchemas.HasImageFiles(commit.Schema)
            ? commit.ImagePacks
            : null;
        return new DatasetManifest
        {
            Id = id,
            Parent = commit.AppendTo,
            Schema = commit.Schema,
            Shards = shards,
            ImagePacks = packs,
            Splits = commit.Splits,
            Statistics = commit.Statistics,
            Rows = shards.Sum(shard => shard.Rows),
            Bytes = shards.Sum(shard => shard.Bytes) + (packs?.Sum(pack => pack.Bytes) ?? 0),
            Source = Policy is null ? commit.Source : "",
            CreatedAt = time.GetUtcNow(),
            Lineage = commit.Lineage,
            // The hashes of the imported files would appear in the lineage.
            Origin = Policy is null ? commit.Origin : null,
            Reading = commit.Reading,
            Form = commit.Form,
            PersonalData = commit.PersonalData is [_, ..]
                ? commit.PersonalData
                : parent?.PersonalData,
            Events = commit.Events ?? parent?.Events,
            Anomalies = commit.Verdict?.Anomalies ?? [],
        };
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

        return await VersionGrain(appendTo).GetAsync(cancellationToken)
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

        var manifest = pending.Manifest;
        await VersionGrain(manifest.Id.Version).CreateAsync(manifest, cancellationToken);
        // Notify before marking the commit as done, so that the next call notifies again after a failure.
        // Subscribers read the dataset only after this call has returned.
        await notices.NotifyAsync(Notices.Data(Name), cancellationToken);

        var state = _state.Current;
        var entry = new DatasetVersionEntry
        {
            Version = manifest.Id.Version,
            Rows = manifest.Rows,
            Bytes = manifest.Bytes,
            Columns = manifest.Schema.Count,
            Splits = manifest.Statistics.ToDictionary(split => split.Split, split => split.Rows),
            Source =
                manifest.Source.Length > MaxSourceLength
                    ? manifest.Source[..MaxSourceLength]
                    : manifest.Source,
            CreatedAt = manifest.CreatedAt,
            Verdict = pending.Verdict,
        };

        await _state.CommitAsync(
            state with
            {
                LastVersion = manifest.Id.Version,
                CreatedAt = state.LastVersion == 0 ? manifest.CreatedAt : state.CreatedAt,
                Versions =
                [
                    .. WithVerdicts(state.Versions, pending.Revision?.Verdicts ?? []),
                    entry,
                ],
                Pending = null,
                Privacy = WithDeclaredRows(entry),
                PersonalColumns = state.PersonalColumnsAfter(pending),
                Commands =
                [
                    .. state.Commands.Skip(
                        Math.Max(0, state.Commands.Count - _options.RecentCommands + 1)
                    ),
                    new DatasetCommand
                    {
                        CommandId = pending.CommandId,
                        Version = manifest.Id.Version,
                    },
                ],
            }
        );

        LogCommitted(manifest.Id, manifest.Rows, manifest.Bytes);
        await _catalog.PublishAsync(BuildCatalogChange);
    }

    private async Task CompleteDeletionsAsync(CancellationToken cancellationToken)
    {
        var deleting = _state.Current.Deleting;
        if (deleting.Count == 0)
            return;

        foreach (var version in deleting)
        {
            await VersionGrain(version).DeleteAsync(cancellationToken);
            await references.ReleaseAsync($"dataset/{Name}@{version}", cancellationToken);
            LogDeleted(Name, version);
        }
        await _state.CommitAsync(_state.Current with { Deleting = [] });
    }

    /// <summary>Returns the original response to a retried commit.</summary>
    private async Task<DatasetManifest> ReplayCommitAsync(
        DatasetCommand previous,
        DatasetCommit commit,
        CancellationToken cancellationToken
    )
    {
        var manifest = await ReadVersionAsync(previous.Version, cancellationToken);
        if (manifest is null)
            throw new ConflictException(
                $"Command '{previous.CommandId}' created {Name}@{previous.Version}, which has since been deleted. To import the data again, repeat the import with a new command ID."
            );

        var hasSameShards = manifest
            .Shards.Where(shard => shard.SinceVersion == previous.Version)
            .Select(shard => shard.Artifact)
            .SequenceEqual(commit.NewShards.Select(shard => shard.Artifact));
        return hasSameShards
            ? manifest
            : throw new ConflictException(
                $"Command id '{previous.CommandId}' was already used for a different command on dataset '{Name}'; choose a new id for a new command."
            );
    }

    private CatalogChange BuildCatalogChange()
    {
        var state = _state.Current;
        if (state.Versions is not [.., var last])
            return new CatalogChange(CatalogKinds.Dataset, Name, null);

        var newest = Newest ?? last;
        int[] blocked =
        [
            .. state
                .Versions.Where(entry => entry.Verdict is { IsBlocked: true })
                .Select(entry => entry.Version),
        ];
        return CatalogChange.Upsert(
            CatalogPublisher.Row(
                CatalogKinds.Dataset,
                Name,
                "",
                state.CreatedAt,
                Conceal(
                    new DatasetSummary
                    {
                        Name = Name,
                        LatestVersion = newest.Version,
                        Versions = state.Versions.Count,
                        Rows = newest.Rows,
                        Bytes = newest.Bytes,
                        Columns = newest.Columns,
                        Splits = newest.Splits,
                        Source = newest.Source,
                        CreatedAt = state.CreatedAt,
                        UpdatedAt = newest.CreatedAt,
                        BlockedVersions = blocked.Length > 0 ? blocked : null,
                    }
                )
            )
        );
    }

    private Task<DatasetManifest?> ReadVersionAsync(
        int? version,
        CancellationToken cancellationToken
    )
    {
        var number = version ?? LatestVersion;
        return HasVersion(number)
            ? VersionGrain(number).GetAsync(cancellationToken)
            : Task.FromResult<DatasetManifest?>(null);
    }

    private bool HasVersion(int version) =>
        _state.Current.Versions.Any(entry => entry.Version == version);

    private NotFoundException DatasetNotFound() => new($"Dataset '{Name}' was not found.");

    private NotFoundException VersionNotFound(int version) =>
        _state.Current.Versions is [.., var newest]
            ? new(
                $"Dataset '{Name}' has no version {version}; its newest version is {newest.Version}."
            )
            : DatasetNotFound();

    private IDatasetVersionGrain VersionGrain(int version) =>
        GrainFactory.GetGrain<IDatasetVersionGrain>(new DatasetVersionId(Name, version).ToString());

    [LoggerMessage(
        LogLevel.Information,
        "Committed dataset {Version}: {Rows} rows, {Bytes} bytes."
    )]
    private partial void LogCommitted(DatasetVersionId version, long rows, long bytes);

    [LoggerMessage(LogLevel.Information, "Deleted dataset {Name}@{Version}.")]
    private partial void LogDeleted(string name, int version);
}
