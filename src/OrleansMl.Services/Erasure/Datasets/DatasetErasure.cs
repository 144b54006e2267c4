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
using OrleansMl.Services.Erasure.Links;
using OrleansMl.Services.Erasure.Steps;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Services.Erasure.Datasets;

/// <summary>Rewrites dataset versions under their own numbers, so that every reference to them stays valid.</summary>
internal sealed class DatasetErasure(
    IDatabaseSearch database,
    IGrainFactory grains,
    ShardErasure shards,
    ImagePruning images,
    IEnumerable<IRowErasure> modules,
    DatasetRows derived,
    IDeletions deletions,
    IArtifactReferences references,
    TimeProvider time
) : IErasureStep
{
    private const int MaxListings = 10;

    private readonly HashSet<(DatasetVersionId, DateTimeOffset)> _clean = [];
    private readonly Dictionary<string, DatasetRows.JudgedShard> _judged = [];

    public ErasurePhase Phase => ErasurePhase.Datasets;

    public async Task RunAsync(ErasurePass pass, CancellationToken cancellationToken)
    {
        var trace = pass.Trace;
        var attempt = trace.Attempt;
        _judged.Clear();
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

            foreach (var (done, id) in ids.Index())
            {
                if (await GetAsync(id, cancellationToken) is not { } version)
                    continue;

                await attempt.ReportProgressAsync(done, ids.Count, "dataset versions");
                listed.UnionWith(FilesOf(version));
                var isNamed = version.Schema.Any(column => attempt.Values.Names(column.Name));
                if (isNamed && version.Origin?.Source is { } source)
                    attempt.OutOfReach.Add(
                        $"The original data behind connection '{source.Connection}', and the encrypted row hashes and cursor values that syncs keep of it."
                    );
                hasColumn |= isNamed;
                await TryEraseAsync(trace, version, cancellationToken);
            }
        }

        if (!attempt.IsReadOnly)
            await ReleaseUnlistedAsync(attempt, listed, cancellationToken);

        // A record from a file was checked where it was made, and a restored backup may be older than its column.
        if (attempt.IsOwnRecord && !hasColumn && attempt.State.Sources.Count == 0)
            attempt.ReportDoubt(
                "column",
                string.Join(", ", attempt.Record.Columns),
                "no dataset has this column, and no row or event matched; check its spelling"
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
        RowTrace trace,
        DatasetManifest version,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var positions = await FindDerivedRowsAsync(trace, version, cancellationToken);
            if (positions.Count > 0 || !_clean.Contains((version.Id, version.CreatedAt)))
                await EraseAsync(trace.Attempt, version, positions, cancellationToken);
        }
        catch (Exception error)
            when (error is ArtifactNotFoundException or ArtifactCorruptException)
        {
            trace.Attempt.ReportUnreadable(version.Id, error);
        }
    }

    private async Task EraseAsync(
        ErasureAttempt attempt,
        DatasetManifest version,
        HashSet<long> positions,
        CancellationToken cancellationToken
    )
    {
        var values = attempt.ValuesInRows(version.Id.Name);
        var ((rows, cells, columns), others) = await shards.CountAsync(
            version,
            values,
            positions,
            cancellationToken
        );
        var needsPruning = rows == 0 && await NeedsPruningAsync(version, values, cancellationToken);
        var hasOthers = others.Rows + others.Cells > 0;
        if (hasOthers)
            attempt.ReportOtherRows(
                DeletionKinds.Dataset,
                $"{version.Id}",
                $"{Plurals.Count(others.Rows + others.Cells, "cell")} of {string.Join(", ", others.Columns)}"
            );
        else if (rows == 0 && !needsPruning && values.Everywhere != values)
        {
            hasOthers = await NeedsPruningAsync(version, values.Everywhere, cancellationToken);
            if (hasOthers)
                attempt.ReportOtherRows(DeletionKinds.Dataset, $"{version.Id}", "image names");
        }

        // The notes quote the version's own rows.
        var redacted = RedactNotes(version, hasOthers ? values : values.Everywhere);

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
        if (needsPruning)
            found.Add("image files without a row, and mentions in image names");
        if (found.Count == 0)
        {
            await ConfirmAsync(attempt, version, hasOthers, cancellationToken);
            return;
        }

        if (rows + cells > 0)
        {
            attempt.AddSource(LineageNodeIds.Of(version.Id));
            foreach (var module in modules)
                await module.RunAsync(attempt, version, positions, cancellationToken);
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
                    values,
                    positions,
                    cancellationToken
                )
        );
    }

    private Task<bool> NeedsPruningAsync(
        DatasetManifest version,
        ErasedValues values,
        CancellationToken cancellationToken
    ) =>
        images.NeedsPruningAsync(
            version.ImagePacks,
            version.Schema,
            version.Shards,
            values,
            cancellationToken
        );

    private async Task ConfirmAsync(
        ErasureAttempt attempt,
        DatasetManifest version,
        bool hasOthers,
        CancellationToken cancellationToken
    )
    {
        // A crash during a replacement leaves the earlier files referenced.
        if (version.ErasedAt is not null && !attempt.IsReadOnly)
            await Grain(version.Id)
                .ReplaceVersionAsync(version, version.ErasedAt, cancellationToken);

        // The version is listed already, and every pass must list it again.
        if (hasOthers)
            return;

        if (
            attempt.Values.Everywhere.OccursIn(
                JsonSerializer.Serialize(version, ContractsJson.Options)
            )
        )
            attempt.ReportDoubt(
                DeletionKinds.Dataset,
                $"{version.Id}",
                "a value is part of its name, a column name or a longer identifier; erase that identifier, or delete the version"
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

    /// <summary>Returns the positions of the rows that keys lead to, and reports those that cannot be decided.</summary>
    private async Task<HashSet<long>> FindDerivedRowsAsync(
        RowTrace trace,
        DatasetManifest version,
        CancellationToken cancellationToken
    )
    {
        if (version.Lineage is { } scored)
            ScoredRows.Report(trace, version, await GetAsync(scored.Input, cancellationToken));
        if (trace.FindScored(version) is null && !trace.Map.Of(version).Any(key => key.IsTarget))
            return [];

        var (positions, doubts) = await derived.JudgeAsync(
            trace,
            version,
            _judged,
            cancellationToken
        );
        doubts.Report(trace.Attempt, DeletionKinds.Dataset, $"{version.Id}", "row");
        return positions;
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
    ) => grains.GetStoredVersionAsync(id, time, cancellationToken);

    private IDatasetErasureGrain Grain(DatasetVersionId id) =>
        grains.GetGrain<IDatasetErasureGrain>(id.Name);
}
