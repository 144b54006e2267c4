using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Validation;

namespace OrleansMl.Services.Datasets;

/// <summary>Determines which shards the newest version must have after some verdicts. It commits nothing.</summary>
/// <param name="grain">The dataset's grain.</param>
/// <param name="revisions">Cuts merged shards.</param>
/// <param name="validation">Compares rows.</param>
/// <param name="dataset">The dataset now.</param>
/// <param name="earlier">Its verdicts when the command began.</param>
internal sealed class BlockingPlan(
    IDatasetGrain grain,
    DatasetRevisions revisions,
    DataValidation validation,
    DatasetSnapshot dataset,
    IReadOnlyList<DatasetVerdict> earlier
)
{
    private readonly HashSet<int> _blocked =
    [
        .. dataset.Verdicts.Where(verdict => verdict.IsBlocked).Select(verdict => verdict.Version),
    ];
    private readonly List<string> _changes = [];
    private readonly List<string> _notes = [];
    private List<RevisionShard> _shards = [.. RevisionShard.Of(dataset.Latest)];

    /// <summary>The shards, in the order of their imports.</summary>
    public IReadOnlyList<RevisionShard> Shards => _shards;

    /// <summary>Whether the verdicts alone would not make a version of these shards the newest.</summary>
    public bool NeedsVersion { get; private set; }

    /// <summary>The description of the new version.</summary>
    public string Source =>
        $"{dataset.Latest?.Id.ToString() ?? dataset.Name} {string.Join(" and ", _changes)}";

    /// <summary>Sentences on what happens to the rows.</summary>
    public IReadOnlyList<string> Notes => _notes;

    private IEnumerable<int> Imports => _shards.SelectMany(part => part.Imports);

    public async Task CreateAsync(
        IReadOnlyList<DatasetVerdict> verdicts,
        CancellationToken cancellationToken
    )
    {
        _blocked.UnionWith(
            verdicts.Where(verdict => verdict.IsBlocked).Select(verdict => verdict.Version)
        );
        _blocked.ExceptWith(
            verdicts.Where(verdict => !verdict.IsBlocked).Select(verdict => verdict.Version)
        );

        var hasEvents = false;
        foreach (var verdict in verdicts)
        {
            var before = earlier.FirstOrDefault(other => other.Version == verdict.Version);
            // An unblock by hand is always followed through: it restores any rows that later versions lack.
            if (verdict is { IsBlocked: false, By: "" } && before is not { IsBlocked: true })
                continue;

            var version = await GetAsync(verdict.Version, cancellationToken)
                ?? throw new NotFoundException(
                    $"Dataset version {Id(verdict.Version)} was not found."
                );
            RequireOwnRows(version, verdict);
            if (IsFromTopic(version))
            {
                RequireLast(version);
                hasEvents = true;
            }
            else if (verdict.IsBlocked)
                await RemoveAsync(version, cancellationToken);
            else
                await RestoreAsync(version, before, cancellationToken);
        }

        if (hasEvents)
            return;
        var newest = await GetAsync(
            dataset.Versions.LastOrDefault(version => !_blocked.Contains(version)),
            cancellationToken
        );
        NeedsVersion |= !RevisionShard
            .Of(newest)
            .SelectMany(part => part.Imports)
            .ToHashSet()
            .SetEquals(Imports);
        if (NeedsVersion && _shards.Count == 0)
            throw new ConflictException(
                $"The blocked rows cannot be removed from {newest!.Id}, because the dataset would then be empty. Delete dataset version {newest.Id} first."
            );
    }

    private async Task RemoveAsync(DatasetManifest version, CancellationToken cancellationToken)
    {
        var number = version.Id.Version;
        var rows = FindRows(number).Sum(range => range.Rows);
        if (rows == 0)
            return;

        _shards = await revisions.KeepImportsAsync(
            _shards,
            import => import != number,
            cancellationToken
        );
        _changes.Add($"without the rows of {version.Id}");
        _notes.Add(
            $"This version's {Plurals.Count(rows, "row was", "rows were")} removed from the dataset."
        );
        if (version.Parent is not null)
            return;

        // The version had replaced the dataset's rows, so the replaced ones return.
        var replaced = await GetAsync(
            dataset.Versions.LastOrDefault(other => other < number && !_blocked.Contains(other)),
            cancellationToken
        );
        _shards.InsertRange(
            0,
            await revisions.KeepImportsAsync(
                RevisionShard.Of(replaced),
                import => !_blocked.Contains(import),
                cancellationToken
            )
        );
    }

    private async Task RestoreAsync(
        DatasetManifest version,
        DatasetVerdict? before,
        CancellationToken cancellationToken
    )
    {
        var number = version.Id.Version;
        var own = await revisions.KeepImportsAsync(
            RevisionShard.Of(version),
            import => import == number,
            cancellationToken
        );
        if (own.Count == 0)
            return;
        if (await FindReasonToSkipAsync(version, own, cancellationToken) is { } reason)
        {
            _notes.Add(reason);
            return;
        }

        // A sync may also have removed rows from its parent, or added columns to them.
        var followsLatest =
            version is { Sync: not null, Origin.Source: not null }
            && version.Parent == dataset.LatestVersion
            && _changes.Count == 0;
        var older = version.Parent is null
            ? []
            : await revisions.KeepImportsAsync(
                followsLatest ? RevisionShard.Of(version) : _shards,
                import => import < number,
                cancellationToken
            );
        var newer = await revisions.KeepImportsAsync(
            _shards,
            import => import > number,
            cancellationToken
        );
        // The rows are new to flows and to incremental training from the version that brings them in.
        var restored = own.Select(part =>
            part with
            {
                Shard = part.Shard.WithRuns(run =>
                    run with
                    {
                        SinceVersion = 0,
                        ImportedIn = number,
                    }
                ),
            }
        );
        _shards = [.. older, .. restored, .. newer];

        // Flows run once for each version, so one that they have seen or passed cannot announce the rows.
        var wasRejectedAfterImport =
            before is { IsBlocked: true, By: "" }
            && !version.Anomalies.Any(anomaly => anomaly.Blocks);
        NeedsVersion |= wasRejectedAfterImport || number != dataset.Versions[^1];

        _changes.Add($"with the rows of {version.Id}");
        var rows = own.Sum(part => part.Shard.Rows);
        _notes.Add(
            version.Parent is null
                ? $"Its {Plurals.Count(rows, "row replaces", "rows replace")} the earlier ones."
                : $"Its {Plurals.Count(rows, "row was", "rows were")} added."
        );
        foreach (
            var other in version
                .Shards.GetRuns()
                .Select(run => run.GetImportVersion())
                .Distinct()
                .Where(_blocked.Contains)
        )
            _notes.Add($"The rows of {Id(other)} remain excluded while that version is blocked.");
    }

    private async Task<string?> FindReasonToSkipAsync(
        DatasetManifest version,
        List<RevisionShard> own,
        CancellationToken cancellationToken
    )
    {
        var number = version.Id.Version;
        if (Imports.Contains(number))
            return "This version's rows are already in the dataset.";
        if (
            Imports.FirstOrDefault() is var first
            && first > number
            && await GetAsync(first, cancellationToken) is not { Parent: not null }
        )
            return $"This version's rows were not added, because a later version, {Id(first)}, replaced all rows of the dataset.";
        if (version.Parent is null)
            return null;

        foreach (var later in Imports.Where(import => import > number).Distinct())
        {
            var manifest = await GetAsync(later, cancellationToken);
            var files = manifest?.Origin;
            // After a sync's version is deleted, the next sync reads its rows again. The version may then be restored from the trash.
            if (GetIncrement(manifest) <= GetIncrement(version))
                return $"This version's rows were not added, because {Id(later)} read them from the source again.";

            var sharesFile = (files?.Files ?? []).Intersect(version.Origin?.Files ?? []).Any();
            var sharesName = (files?.Sources ?? [])
                .IntersectBy((version.Origin?.Sources ?? []).Select(file => file.Name), file =>
                    file.Name
                )
                .Any();
            if (!sharesFile && !sharesName)
                continue;

            var laterRows = FindRows(later);
            var schema = DatasetRevisions.MergeSchemas(
                _shards[laterRows[0].Index].Source,
                [version]
            );
            var overlap = await validation.FindOverlapAsync(
                schema,
                own.Select(part => part.Shard).GetRanges(),
                laterRows,
                file: null,
                cancellationToken
            );
            if (overlap.Shared == overlap.Rows)
                return $"This version's rows are already in the dataset, because {Id(later)} imported them again.";
            if (sharesFile || overlap.IsRepetition)
                throw new ConflictException(
                    $"{version.Id} cannot be unblocked: {overlap.Shared:#,0} of its {overlap.Rows:#,0} rows were imported again by {Id(later)}. After unblocking, those rows would appear twice. Block {Id(later)} first, or append only the missing rows."
                );
        }
        return null;
    }

    private IReadOnlyList<ShardRange> FindRows(int import) =>
        _shards.Select(part => part.Shard).GetRanges(run => run.GetImportVersion() == import);

    // Other appends only carry the position over.
    private static int? GetIncrement(DatasetManifest? version) =>
        version is { Origin.Source: { } source, Sync.Increments: > 0 and var increments }
        && (source.Cursor is not null || (source.Prefix is not null && source == version.Sync.From))
            ? increments
            : null;

    private static void RequireOwnRows(DatasetManifest version, DatasetVerdict verdict)
    {
        if (
            verdict.By.Length > 0
            && version.Shards.GetRuns().All(run => run.GetImportVersion() != version.Id.Version)
        )
            throw new ConflictException(
                $"{version.Id} cannot be blocked or unblocked, because all its rows come from earlier versions ({version.Source}). To exclude or restore rows, block or unblock the version that added them."
            );
    }

    // Such versions merge their events into the previous shard, and the events of a blocked one are read from the topic again.
    private static bool IsFromTopic(DatasetManifest version) =>
        version.Events is { } events
        && version.Source.EndsWith($"topic {events.Topic}", StringComparison.Ordinal);

    private void RequireLast(DatasetManifest version)
    {
        if (dataset.Versions.Any(other => other > version.Id.Version && !_blocked.Contains(other)))
            throw new ConflictException(
                $"To block or unblock {version.Id}, first block all later versions. This version was built from a topic's events ({version.Source}), and the later versions contain those events too."
            );
    }

    private Task<DatasetManifest?> GetAsync(int version, CancellationToken cancellationToken) =>
        version == dataset.LatestVersion
            ? Task.FromResult(dataset.Latest)
            : grain.GetVersionAsync(version, cancellationToken);

    private DatasetVersionId Id(int version) => new(dataset.Name, version);
}
