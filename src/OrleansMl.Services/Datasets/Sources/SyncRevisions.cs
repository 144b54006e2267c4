using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Lakes;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Datasets.Sources;

/// <summary>
/// Prepares a sync whose source changed or removed files, updated rows or added columns. Rows that are still in the source stay where they are, and the
/// others are appended to the result like any new rows (ADR 0050).
/// </summary>
public sealed class SyncRevisions(
    IRowMatcher matcher,
    IDatasetShards shards,
    ILocalArtifacts artifacts
)
{
    /// <summary>Beyond this many pieces per file, the files of a run's rows become one source, so that the manifest stays small.</summary>
    private const int MaxPiecesPerFile = 2;

    /// <summary>Returns the append of the remaining rows to the revised parent; null if the request needs no change.</summary>
    /// <param name="blocked">The blocked versions. Their rows count as read, so they stay out when their files are rewritten.</param>
    internal async Task<(DatasetImportRequest Append, List<string> Notes)?> ReviseAsync(
        DatasetImportRequest request,
        ISourceContent content,
        IReadOnlyList<DatasetManifest> blocked,
        CancellationToken cancellationToken
    )
    {
        var parent = request.AppendTo!;
        var changes = content.Changes!;
        var own = parent.Shards.GetRanges(changes.IsStale);
        var match = await matcher.MatchAsync(
            request,
            [
                .. own.Select(range => (range, parent.Schema)),
                .. blocked.SelectMany(version => FindStale(version, changes)),
            ],
            cancellationToken
        );
        if (match is null && changes.Renamed.Count == 0)
            return null;

        match ??= new RowMatch(request, parent.Schema, parent.PersonalData ?? [], Files: default);
        var targets = CutByRun(parent, changes, match.Files);
        var groups = JoinInterleaved(targets.SelectMany(shard => shard), request.Files);
        content.JoinSources(groups);

        List<DatasetColumn> added = [.. match.Schema.Skip(parent.Schema.Count)];
        List<DatasetShard> revised = [];
        foreach (var (shard, runs) in parent.Shards.Zip(targets))
        {
            List<RowRun> kept = [.. runs.SelectMany(Relabel)];
            if (kept.Count == 0)
                continue;

            var rewritten = await RewriteAsync(
                shard,
                runs,
                parent.Schema,
                added,
                cancellationToken
            );
            revised.Add(rewritten.WithRuns(kept));
        }

        var removed = parent.Rows - revised.Sum(shard => shard.Rows);
        var ownRows = (int)own.Sum(range => range.Rows);
        var excluded =
            match.Files.Length - ownRows - match.Files.Span[ownRows..].Count(RowMatch.Gone);
        var append = match.Rest with
        {
            Files = [.. match.Rest.Files.Select(file => file with { Source = GroupOf(file) })],
            AppendTo = await DescribeAsync(parent, revised, match, cancellationToken),
        };
        return (append, [.. Describe(removed, ownRows - removed, excluded, added, content)]);

        string GroupOf(DatasetSourceFile file) =>
            groups.GetValueOrDefault(file.Source!, file.Source!);

        IEnumerable<RowRun> Relabel(Targets run) =>
            run.Files is { } files
                ? Pieces(files)
                    .Select(piece =>
                        run.Run with
                        {
                            Rows = piece.Rows,
                            Source = GroupOf(request.Files[piece.File]),
                        }
                    )
                : [run.Run with { Source = changes.SourceOf(run.Run) }];
    }

    /// <summary>Returns the append to a parent without the earlier states of the rows that were read; null if it has none.</summary>
    /// <exception cref="InvalidInputException">The dataset does not store the key.</exception>
    internal async Task<(DatasetImportRequest Append, List<string> Notes)?> ReplaceAsync(
        DatasetImportRequest request,
        DatasetImportResult read,
        IReadOnlyList<string> key,
        CancellationToken cancellationToken
    )
    {
        var parent = request.AppendTo!;
        var matches = await matcher.MatchKeysAsync(
            parent.Shards,
            read.Shards,
            [.. key.Select(FindColumn)],
            cancellationToken
        );
        if (matches.All(rows => rows is null))
            return null;

        List<DatasetShard> revised = [];
        foreach (var (shard, outdated) in parent.Shards.Zip(matches))
        {
            var kept = outdated is null
                ? shard
                : await RemoveAsync(shard, outdated, parent.Schema, added: [], cancellationToken);
            if (kept is not null)
                revised.Add(kept);
        }

        var match = new RowMatch(request, parent.Schema, parent.PersonalData ?? [], Files: default);
        var rest = await DescribeAsync(parent, revised, match, cancellationToken);
        return (
            request with
            {
                AppendTo = rest,
            },
            [
                $"replaced {Plurals.Count(parent.Rows - rest.Rows, "row")} that the source has updated",
            ]
        );

        // Redaction can give different keys the same text.
        DatasetColumn FindColumn(string name) =>
            read.Schema.FirstOrDefault(column =>
                column.Name == name
                && request.PersonalData.ActionOf(name) is not PersonalDataAction.Redact
            )
            ?? throw new InvalidInputException(
                $"Dataset '{request.Name}' does not keep the values of '{name}', so updated rows cannot replace their earlier states. Run a full sync (--full), and pseudonymize that column or choose another --key."
            );
    }

    private static IEnumerable<(ShardRange, IReadOnlyList<DatasetColumn>)> FindStale(
        DatasetManifest blocked,
        SourceChanges changes
    ) =>
        blocked
            .Shards.GetRanges(run =>
                run.GetImportVersion() == blocked.Id.Version && changes.IsStale(run)
            )
            .Select(range => (range, blocked.Schema));

    private static List<List<Targets>> CutByRun(
        DatasetManifest parent,
        SourceChanges changes,
        ReadOnlyMemory<int> files
    )
    {
        return [.. parent.Shards.Select(shard => shard.GetRuns().Select(Take).ToList())];

        Targets Take(RowRun run)
        {
            if (!changes.IsStale(run))
                return new(run, Files: null);

            var own = files[..(int)run.Rows];
            files = files[own.Length..];
            return new(run, own);
        }
    }

    /// <summary>Returns the lengths of the stretches of rows that moved to the same file, without the rows that are gone.</summary>
    private static List<(int File, long Rows)> Pieces(ReadOnlyMemory<int> files)
    {
        List<(int File, long Rows)> pieces = [];
        foreach (var file in files.Span)
        {
            if (pieces is [.., var last] && last.File == file)
                pieces[^1] = (file, last.Rows + 1);
            else if (file != RowMatch.Gone)
                pieces.Add((file, 1));
        }
        return pieces;
    }

    private static IReadOnlyDictionary<string, string> JoinInterleaved(
        IEnumerable<Targets> runs,
        IReadOnlyList<DatasetSourceFile> files
    )
    {
        var groups = new SourceGroups();
        foreach (var pieces in runs.Select(run => Pieces(run.Files.GetValueOrDefault())))
        {
            var sources = pieces.Select(piece => files[piece.File].Source!).ToHashSet();
            if (pieces.Count > MaxPiecesPerFile * sources.Count)
                groups.Join(sources);
        }
        return groups.ToNames();
    }

    private static IEnumerable<string> Describe(
        long removed,
        long moved,
        long excluded,
        List<DatasetColumn> added,
        ISourceContent content
    )
    {
        // A table's log deletes rows on purpose, whereas plain objects may only have expired.
        var level = content.TableVersion is null ? "warning: " : "";
        if (removed > 0)
            yield return $"{level}removed {Plurals.Count(removed, "row")} that the source has deleted or changed";
        if (moved > 0)
            yield return $"kept {Plurals.Count(moved, "row")} that rewritten files hold unchanged";
        if (content.Changes!.Renamed.Count > 0)
            yield return "followed a compaction without reading its files";
        if (excluded > 0)
            yield return $"warning: skipped {Plurals.Count(excluded, "row")} that a blocked version has read before";
        foreach (var column in added)
            yield return $"warning: added the column '{column.Name}', which has missing values for the earlier rows";
    }

    private async Task<DatasetShard> RewriteAsync(
        DatasetShard shard,
        List<Targets> runs,
        IReadOnlyList<DatasetColumn> schema,
        List<DatasetColumn> added,
        CancellationToken cancellationToken
    )
    {
        var gone = new RowSetBuilder();
        var first = 0L;
        foreach (var (run, files) in runs)
        {
            foreach (
                var (row, file) in MemoryMarshal.ToEnumerable(files.GetValueOrDefault()).Index()
            )
            {
                if (file == RowMatch.Gone)
                    gone.Add(first + row);
            }
            first += run.Rows;
        }
        if (gone.Count == 0 && added.Count == 0)
            return shard;

        return (await RemoveAsync(shard, gone.ToSet(), schema, added, cancellationToken))!;
    }

    private Task<DatasetShard?> RemoveAsync(
        DatasetShard shard,
        RowSet removed,
        IReadOnlyList<DatasetColumn> schema,
        List<DatasetColumn> added,
        CancellationToken cancellationToken
    ) =>
        shards.RewriteAsync(
            artifacts,
            shard,
            schema,
            (batch, _, start) =>
                BatchRows.Where(batch, schema, row => !removed.Contains(start + row)),
            cancellationToken,
            added
        );

    private async Task<DatasetManifest> DescribeAsync(
        DatasetManifest parent,
        List<DatasetShard> revised,
        RowMatch match,
        CancellationToken cancellationToken
    )
    {
        // The append widens the types of existing columns, for which it needs their statistics.
        IReadOnlyList<DatasetColumn> schema =
            revised.Count == 0
                ? match.Schema
                : [.. parent.Schema, .. match.Schema.Skip(parent.Schema.Count)];
        var manifest = parent with
        {
            Schema = schema,
            Shards = revised,
            Rows = revised.Sum(shard => shard.Rows),
            PersonalData = match.PersonalData,
            Splits =
                revised.Count == 0 && parent.Splits.Time is not null
                    ? parent.Splits with
                    {
                        TrainUntil = null,
                        ValidationUntil = null,
                    }
                    : parent.Splits,
        };
        if (manifest.Rows == parent.Rows && schema.Count == parent.Schema.Count)
            return manifest;

        var statistics = new DatasetStatistics(schema, new StatisticsLimits());
        foreach (var shard in revised)
            await shards.ReadAsync(artifacts, shard, schema, statistics.Add, cancellationToken);
        return manifest with { Statistics = statistics.ToStatistics() };
    }

    /// <param name="Files">The file that has each row now; null if the run is not stale.</param>
    private sealed record Targets(RowRun Run, ReadOnlyMemory<int>? Files);
}
