using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Datasets.Queries;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Security;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;
using static System.FormattableString;

namespace OrleansMl.Services.Datasets.Sources;

/// <summary>
/// Imports or syncs through a connection. Rows and position are committed together, and only if no other version came first, so neither a
/// crash nor a concurrent sync can lose or duplicate rows.
/// </summary>
public sealed class SourceImport(
    IGrainFactory grains,
    IConnections connections,
    IEnumerable<IConnector> connectors,
    ImportProtection protection,
    IProjects projects,
    IArtifactStore store,
    SyncRevisions revisions,
    TimeProvider time
)
{
    private const int MaxListedVersions = 5;

    // The task has a single attempt, but a source's deadlock or failover passes within seconds.
    private static readonly TimeSpan[] RetryDelays =
    [
        TimeSpan.FromSeconds(1),
        TimeSpan.FromSeconds(10),
    ];

    private readonly SyncPositions _positions = new(grains, projects, store);

    internal async Task<ImportedDataset> RunAsync(
        WorkContext<ImportSpec, ImportedDataset> work,
        ImportStages stages,
        CancellationToken cancellationToken
    )
    {
        var dataset = grains.GetGrain<IDatasetSyncGrain>(work.Document.Dataset);
        var retries = 0;
        while (true)
        {
            // The source may have grown since an earlier attempt committed, so reading it again would give other rows.
            var start = await GetStartAsync();
            if (start.Committed is { } version)
                return new ImportedDataset(new DatasetVersionId(work.Document.Dataset, version));

            try
            {
                if (await TryImportAsync(work, stages, start, cancellationToken) is { } imported)
                    return imported;
            }
            catch (UnavailableException) when (retries < RetryDelays.Length)
            {
                await Task.Delay(RetryDelays[retries++], time, cancellationToken);
            }
            catch (ConflictException)
            {
                var now = await GetStartAsync();
                if (
                    (now.LastVersion, now.Latest?.Id, now.Latest?.ErasedAt)
                    == (start.LastVersion, start.Latest?.Id, start.Latest?.ErasedAt)
                )
                    throw;
            }
        }

        Task<SyncStart> GetStartAsync() =>
            GrainRetry.CallAsync(
                () => dataset.GetSyncStartAsync(work.Id, cancellationToken),
                time,
                cancellationToken
            );
    }

    private static IEnumerable<string> DescribeBlocked(SourcePlan plan, SyncStart start)
    {
        if (plan is not { Previous: not null, Parent: { } parent })
            yield break;

        var first = parent.Shards.GetRuns().Min(run => run.GetImportVersion());
        foreach (
            var version in start
                .Blocked.Where(version => version > first)
                .TakeLast(MaxListedVersions)
        )
            yield return $"warning: the rows of the blocked version {parent.Id.Name}@{version} are not read again; unblock it, or correct the source and run a full sync (--full)";
    }

    /// <summary>Returns null if a new erasure requires reading the rows again.</summary>
    private async Task<ImportedDataset?> TryImportAsync(
        WorkContext<ImportSpec, ImportedDataset> work,
        ImportStages stages,
        SyncStart start,
        CancellationToken cancellationToken
    )
    {
        var erased = await stages.FindErasedAsync(work.Document, cancellationToken);
        var plan = SourcePlan.Create(work.Document, start, erased);
        var import = work.Document with
        {
            Options = plan.OptionsToApply,
            DatasetEncoding = work.Document.DatasetEncoding ?? plan.DatasetEncoding,
        };
        var personalData = await GrainRetry.CallAsync(
            () => protection.PlanAsync(import, plan.Parent, cancellationToken),
            time,
            cancellationToken
        );

        DatasetImportResult? result = null;
        SourcePosition? position;
        List<string> notes = [];
        var parent = plan.Parent;
        long? tableVersion;
        await using (var content = await OpenAsync(import, plan, start, cancellationToken))
        {
            var request = ImportRequests.Create(
                import,
                content.Files,
                plan.Parent,
                personalData,
                erased,
                await stages.ChooseRepeatsAsync(import, cancellationToken)
            ) with
            {
                Rows = content.Rows,
                Parts = stages.Parts?.For(work.Id, erased),
                AllowsEmpty = true,
            };
            if (
                plan.Previous is not null
                && content.Changes is { } changes
                && await revisions.ReviseAsync(
                    request,
                    content,
                    changes.Intact is null
                        ? []
                        : await FindBlockedAsync(plan, start, cancellationToken),
                    cancellationToken
                )
                    is { } revision
            )
                (request, notes) = revision;

            if (request is not { Files: [], Rows: null })
                result = await stages.ReadAsync(request, work, cancellationToken);

            // Keys can be compared only as they are stored. The splits and statistics depend on the parent, so the rows are read again.
            if (
                content.ReplacementKey is { } key
                && await revisions.ReplaceAsync(request, result!, key, cancellationToken)
                    is { } replacement
            )
            {
                (request, notes) = replacement;
                result = await stages.ReadAsync(request, work, cancellationToken);
            }

            parent = request.AppendTo;
            content.SkipColumns(result?.SkippedColumns ?? []);
            position = import.Options.Append ? null : content.GetPosition();
            tableVersion = content.TableVersion;
            notes =
            [
                .. content.Notes.Select(note =>
                    personalData.ProtectsAny ? PersonalText.Redact(note) : note
                ),
                .. notes,
                .. result?.Reading ?? [],
                .. DescribeBlocked(plan, start),
            ];
        }

        var isRevised = parent is not null && !parent.Shards.SequenceEqual(plan.Parent!.Shards);
        if (result is not { Shards: [_, ..] })
        {
            if (!isRevised)
                return ReportNoRows(import, plan, notes, erased);
            result = WithoutNewRows(parent!);
        }

        result = await stages.CleanAsync(
            import,
            result with
            {
                Source = tableVersion is null
                    ? plan.Description
                    : Invariant($"{plan.Description}, version {tableVersion}"),
                TableVersion = tableVersion,
                ParentShards = result.ParentShards ?? (isRevised ? parent!.Shards : null),
                Reading = notes,
            },
            plan.Parent,
            erased,
            cancellationToken
        );
        if (result is null)
            return null;

        // A full sync without a cursor has no position, but the next one needs its source and options.
        if (import.Sync is not null)
            position ??= new SourcePosition(Array.Empty<byte>(), "no cursor");

        var origin = new DatasetOrigin
        {
            Hash = Derivations.HashOf(
                "source",
                import.Dataset,
                plan.Previous?.Position.Hex ?? work.Id
            ),
            Source = SourceEraser.Redact(erased?.Everywhere, plan.Source),
        };
        var commit = await GrainRetry.CallAsync(
            () => stages.ValidateAsync(work, parent, result, origin, cancellationToken),
            time,
            cancellationToken
        ) with
        {
            CommandId = work.Id,
            RevisesParent = isRevised,
            Sync = position is null
                ? null
                : SourceEraser.Redact(
                    erased?.Everywhere,
                    await StoreAsync(
                        import.Dataset,
                        plan,
                        start,
                        position,
                        result,
                        cancellationToken
                    )
                ),
            SyncedAfter = import.Sync is SyncMode.Incremental ? start.LastVersion : null,
        };
        return await stages.CommitAsync(import.Dataset, commit, cancellationToken);
    }

    private static DatasetImportResult WithoutNewRows(DatasetManifest revised) =>
        revised.Rows == 0
            ? throw new InvalidInputException(
                $"Dataset '{revised.Id.Name}': expected at least one row, but the source has none left. The dataset was not changed."
            )
            : new(revised.Schema, [], revised.Splits, revised.Statistics, Source: "")
            {
                ImagePacks = revised.ImagePacks,
                PersonalData = revised.PersonalData ?? [],
            };

    private async Task<List<DatasetManifest>> FindBlockedAsync(
        SourcePlan plan,
        SyncStart start,
        CancellationToken cancellationToken
    )
    {
        List<DatasetManifest> blocked = [];
        foreach (var version in start.Blocked.Where(each => each > plan.Previous!.ReplacedVersion))
        {
            if (await GetVersionAsync(plan, version, cancellationToken) is { } manifest)
                blocked.Add(manifest);
        }
        return blocked;
    }

    // Rows that were appended by hand have no source either. A version that was deleted cannot say so, and counts as a sync.
    private async Task<IReadOnlyCollection<int>> FindSyncedVersionsAsync(
        SourcePlan plan,
        SyncStart start,
        CancellationToken cancellationToken
    )
    {
        List<int> synced = [];
        var versions = plan.Parent!.Shards.GetRuns().Select(run => run.GetImportVersion());
        foreach (var version in versions.Union(start.Blocked))
        {
            var manifest = await GetVersionAsync(plan, version, cancellationToken);
            if (manifest is null || manifest.Origin?.Source == plan.Previous!.From)
                synced.Add(version);
        }
        return synced;
    }

    private Task<DatasetManifest?> GetVersionAsync(
        SourcePlan plan,
        int version,
        CancellationToken cancellationToken
    ) =>
        GrainRetry.CallAsync(
            () =>
                grains
                    .GetGrain<IDatasetGrain>(plan.Parent!.Id.Name)
                    .GetVersionAsync(version, cancellationToken),
            time,
            cancellationToken
        );

    private static ImportedDataset ReportNoRows(
        ImportSpec import,
        SourcePlan plan,
        List<string> notes,
        ErasedValues? erased
    )
    {
        List<string> warnings =
        [
            .. notes
                .Where(note => note.StartsWith("warning: ", StringComparison.Ordinal))
                .Select(note => erased?.Everywhere.Redact(note) ?? note),
        ];
        if (plan.Previous is null)
            throw new InvalidInputException(
                $"Dataset '{import.Dataset}': expected at least one row, got none from connection '{plan.Source.Connection}'. {string.Join("; ", warnings)}".TrimEnd()
            );

        return new ImportedDataset(plan.Parent!.Id) { Notes = warnings };
    }

    private async Task<ISourceContent> OpenAsync(
        ImportSpec import,
        SourcePlan plan,
        SyncStart start,
        CancellationToken cancellationToken
    )
    {
        var connection = await connections.ResolveAsync(
            import.Dataset,
            plan.Source.Connection,
            forWriting: false,
            cancellationToken
        );
        SourceChecks.CheckType(plan.Source, import.Options, connection.Type);

        var request = new SourceRequest(connection, plan.Source, import.Options)
        {
            Parent = plan.Parent,
            FindSyncedVersionsAsync = token => FindSyncedVersionsAsync(plan, start, token),
            Position = plan.Previous is { } previous
                ? await GrainRetry.CallAsync(
                    () =>
                        _positions.ReadAsync(import.Dataset, previous.Position, cancellationToken),
                    time,
                    cancellationToken
                )
                : [],
        };
        return await connectors
            .Single(connector => connector.Supports(connection.Type))
            .OpenAsync(request, cancellationToken);
    }

    private async Task<DatasetSync> StoreAsync(
        string dataset,
        SourcePlan plan,
        SyncStart start,
        SourcePosition position,
        DatasetImportResult result,
        CancellationToken cancellationToken
    )
    {
        var isCursorProtected = result.PersonalData.Any(column =>
            column.Column == plan.Source.Cursor && PersonalDataPlan.Protects(column.Action)
        );
        return new DatasetSync
        {
            From = plan.Source,
            Options = plan.OptionsToRemember,
            Position = await GrainRetry.CallAsync(
                () => _positions.StoreAsync(dataset, position.State, cancellationToken),
                time,
                cancellationToken
            ),
            Description = isCursorProtected ? $"by {plan.Source.Cursor}" : position.Description,
            ReplacedVersion = plan.Previous?.ReplacedVersion ?? start.LastVersion,
            Increments = plan.Previous is { } previous ? previous.Increments + 1 : 0,
        };
    }
}
