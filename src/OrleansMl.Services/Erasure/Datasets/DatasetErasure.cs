using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Erasure.Datasets;

/// <summary>Rewrites dataset versions under their own numbers, so that every reference to them stays valid.</summary>
internal sealed class DatasetErasure(
    IDatabaseSearch database,
    IGrainFactory grains,
    ShardErasure shards,
    ImagePruning images,
    LabelErasure labels,
    RequestLogCheck requestLogs,
    IDeletions deletions,
    IArtifactReferences references,
    TimeProvider time
)
{
    private const int MaxListings = 10;

    private readonly HashSet<(DatasetVersionId, DateTimeOffset)> _clean = [];

    public async Task RunAsync(ErasureAttempt attempt, CancellationToken cancellationToken)
    {
        HashSet<string> seen = [];
        HashSet<ArtifactId> listed = [];
        var hasColumn = false;

        // An append inherits the rows of a version that has not been rewritten yet.
        for (var listing = 0; listing < MaxListings; listing++)
        {
            var keys = await database.ListKeysAsync("dataset-version", cancellationToken);
            var ids = keys.Where(attempt.Includes)
                .Where(seen.Add)
                .Select(key => DatasetVersionId.Parse(key))
                .OrderBy(id => id.Name, StringComparer.Ordinal)
                .ThenBy(id => id.Version)
                .ToList();
            if (ids.Count == 0)
                break;

            // Scored rows are matched to their inputs by position, so they come first.
            var done = 0;
            foreach (var isScored in new[] { true, false })
            foreach (var id in ids)
            {
                if (
                    await GetAsync(id, cancellationToken) is not { } version
                    || (version.Lineage is not null) != isScored
                )
                    continue;

                await attempt.ReportProgressAsync(done++, ids.Count, "dataset versions");
                listed.UnionWith(FilesOf(version));
                var isNamed = version.Schema.Any(column => attempt.Values.Names(column.Name));
                if (isNamed && version.Origin?.Source is { } source)
                    attempt.OutOfReach.Add(
                        $"The original data behind connection '{source.Connection}', and the encrypted row hashes and cursor values that syncs keep of it."
                    );
                hasColumn |= isNamed;
                await requestLogs.RunAsync(attempt, version, cancellationToken);
                await TryEraseAsync(attempt, version, cancellationToken);
            }
        }

        if (!attempt.IsReadOnly)
            await ReleaseUnlistedAsync(attempt, listed, cancellationToken);

        var isFirstRequest = attempt.Record.Id == attempt.State.Receipt.Id;
        if (isFirstRequest && !hasColumn && attempt.State.Sources.Count == 0)
            attempt.Report(
                new(
                    "column",
                    string.Join(", ", attempt.Record.Columns),
                    "no dataset has this column, and no row or event matched; check its spelling"
                )
            );
    }

    private static ArtifactId[] FilesOf(DatasetManifest version) =>
        [
            .. version.Shards.Select(shard => shard.Artifact),
            .. (version.ImagePacks ?? []).SelectMany(pack => new[] { pack.Content, pack.Index }),
            .. version.Sync is { } sync ? [sync.Position] : Array.Empty<ArtifactId>(),
        ];

    // An import that crashed just before its commit leaves references to files that no version lists.
    private async Task ReleaseUnlistedAsync(
        ErasureAttempt attempt,
        HashSet<ArtifactId> listed,
        CancellationToken cancellationToken
    )
    {
        var unlisted = (await references.ReadAsync("dataset/", cancellationToken)).Where(file =>
            !listed.Contains(file.Artifact)
        );
        var owners = unlisted
            .SelectMany(file => file.GetOwners())
            .Select(owner => owner["dataset/".Length..])
            .Distinct();
        foreach (
            var id in owners.Where(attempt.Includes).Select(owner => DatasetVersionId.Parse(owner))
        )
            await Grain(id).ReleaseUnlistedAsync(id.Version, cancellationToken);
    }

    private async Task TryEraseAsync(
        ErasureAttempt attempt,
        DatasetManifest version,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (!_clean.Contains((version.Id, version.CreatedAt)))
                await EraseAsync(attempt, version, cancellationToken);
        }
        catch (Exception error)
            when (error is ArtifactNotFoundException or ArtifactCorruptException)
        {
            attempt.Report(
                new(
                    DeletionKinds.Dataset,
                    $"{version.Id}",
                    $"a file could not be searched: {error.Message}"
                )
            );
        }
    }

    private async Task EraseAsync(
        ErasureAttempt attempt,
        DatasetManifest version,
        CancellationToken cancellationToken
    )
    {
        var positions = await FindScoredRowsAsync(attempt, version, cancellationToken);
        var (rows, cells, columns) = await shards.CountAsync(
            version,
            attempt.Values,
            positions,
            cancellationToken
        );
        var redacted = RedactNotes(version, attempt.Values);

        List<string> found = [];
        if (rows > 0)
            found.Add(
                rows == version.Rows
                    ? "the whole version"
                    : $"{rows:N0} of {version.Rows:N0} rows{(version.ImagePacks is null ? "" : " with their image files")}"
            );
        if (cells > 0)
            found.Add($"{Plurals.Count(cells, "mention")} in other rows");
        if (!ReferenceEquals(redacted, version))
            found.Add("mentions in its notes");
        if (
            rows == 0
            && await images.NeedsPruningAsync(
                version.ImagePacks,
                version.Schema,
                version.Shards,
                attempt.Values,
                cancellationToken
            )
        )
            found.Add("image files without a row, and mentions in image names");
        if (found.Count == 0)
        {
            await ConfirmAsync(attempt, version, cancellationToken);
            return;
        }

        if (rows + cells > 0)
        {
            attempt.AddSource(LineageNodeIds.Of(version.Id));
            await labels.RunAsync(attempt, version, cancellationToken);
        }

        var detail =
            string.Join(", ", found)
            + (columns.Count > 0 ? $" (found in {string.Join(", ", columns)})" : "");
        await attempt.EraseAsync(new(DeletionKinds.Dataset, $"{version.Id}", detail), () =>
            rows == version.Rows
                ? deletions.DeleteAsync(
                    new(DeletionKinds.Dataset, $"{version.Id}"),
                    new() { Force = true, Purge = true },
                    attempt.State.Receipt.RequestedBy,
                    cancellationToken
                )
                : RewriteAsync(
                    rows > 0 ? redacted with { ErasedBy = attempt.Record.Id } : redacted,
                    attempt.Values,
                    positions,
                    cancellationToken
                )
        );
    }

    private async Task ConfirmAsync(
        ErasureAttempt attempt,
        DatasetManifest version,
        CancellationToken cancellationToken
    )
    {
        // A crash during a replacement leaves the earlier files referenced.
        if (version.ErasedAt is not null && !attempt.IsReadOnly)
            await Grain(version.Id)
                .ReplaceVersionAsync(version, version.ErasedAt, cancellationToken);

        if (attempt.Values.OccursIn(JsonSerializer.Serialize(version, ContractsJson.Options)))
            attempt.Report(
                new(
                    DeletionKinds.Dataset,
                    $"{version.Id}",
                    "a value is part of its name, a column name or a longer identifier; erase that identifier, or delete the version"
                )
            );
        else
            _clean.Add((version.Id, version.CreatedAt));
    }

    private async Task RewriteAsync(
        DatasetManifest version,
        ErasedValues values,
        HashSet<long> positions,
        CancellationToken cancellationToken
    )
    {
        var kept = await shards.RewriteAsync(version, values, positions, cancellationToken);
        var packs = await images.PruneAsync(
            version.ImagePacks,
            version.Schema,
            kept,
            values,
            cancellationToken
        );
        var rewritten = version with
        {
            Shards = kept,
            ImagePacks = packs,
            Statistics = await shards.SummarizeAsync(version.Schema, kept, cancellationToken),
            Rows = kept.Sum(shard => shard.Rows),
            Bytes = kept.Sum(shard => shard.Bytes) + (packs?.Sum(pack => pack.Bytes) ?? 0),
            ErasedAt = time.GetUtcNow(),
        };

        await Grain(version.Id).ReplaceVersionAsync(rewritten, version.ErasedAt, cancellationToken);
    }

    /// <summary>Returns the positions of the predictions for erased rows, if a scoring job did not copy their identifiers.</summary>
    private async Task<HashSet<long>> FindScoredRowsAsync(
        ErasureAttempt attempt,
        DatasetManifest version,
        CancellationToken cancellationToken
    )
    {
        if (
            version.Lineage is not { } scored
            || version.Schema.Any(column => attempt.Values.Names(column.Name))
            || !attempt.Includes(scored.Input.Name)
            || version.ErasedBy == attempt.Record.Id
        )
            return [];

        if (await GetAsync(scored.Input, cancellationToken) is { } input)
        {
            var (positions, rows) = await shards.LocateAsync(
                input,
                scored.Split,
                attempt.Values,
                cancellationToken
            );

            // After an interrupted erasure, equal counts can stand for different rows.
            if (rows == version.Rows && (version.ErasedBy ?? input.ErasedBy) == input.ErasedBy)
                return positions;

            var isDone =
                positions.Count == 0
                && !attempt.HasRead(LineageNodeIds.Of(input.Id), version.CreatedAt);
            if (isDone)
                return [];
        }

        attempt.OutOfReach.Add(
            $"The predictions in {version.Id}, which have no identifier and cannot be matched to the rows of {scored.Input}."
        );
        return [];
    }

    private static DatasetManifest RedactNotes(DatasetManifest version, ErasedValues values)
    {
        if (
            version.Sync is { } sync
            && SourceEraser.Redact(values, sync) is var clean
            && clean != sync
        )
            version = version with { Sync = clean };

        var notes = version with { Statistics = [], Shards = [] };
        var redacted = JsonEraser.RedactRecord(values, notes);
        return ReferenceEquals(redacted, notes)
            ? version
            : redacted with
            {
                Shards = version.Shards,
            };
    }

    private Task<DatasetManifest?> GetAsync(
        DatasetVersionId id,
        CancellationToken cancellationToken
    ) =>
        GrainRetry.CallAsync(
            () => Grain(id).GetStoredVersionAsync(id.Version, cancellationToken),
            time,
            cancellationToken
        );

    private IDatasetErasureGrain Grain(DatasetVersionId id) =>
        grains.GetGrain<IDatasetErasureGrain>(id.Name);
}
