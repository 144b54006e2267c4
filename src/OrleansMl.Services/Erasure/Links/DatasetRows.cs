using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Erasure.Links;
using OrleansMl.Core.Features;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Services.Erasure.Links;

/// <summary>Reads the rows of dataset versions with their owners and keys.</summary>
internal sealed class DatasetRows(ILocalArtifacts artifacts, IDatasetShards shards)
{
    /// <summary>Passes each row of a version to a callback, with its position in the version.</summary>
    /// <param name="skips">Receives each shard's name, which those with the same rows share, and its first position. Returns whether to skip it.</param>
    /// <param name="split">Limits the rows to one split.</param>
    /// <param name="others">Further columns to read.</param>
    public async Task ReadAsync(
        RowTrace trace,
        DatasetManifest version,
        Action<TracedRow, long> read,
        CancellationToken cancellationToken,
        Func<string, long, bool>? skips = null,
        string? split = null,
        IReadOnlyList<string>? others = null
    )
    {
        var values = trace.Attempt.ValuesInRows(version.Id.Name);
        var keys = trace.Map.Of(version);
        var schema = trace.Map.SchemaOf(version);
        var isNamed = trace.Map.IsNamed(schema);
        var time = FindTimeColumn(trace.Map, version);
        HashSet<string?> wanted = [.. keys.SelectMany(key => key.Columns), .. others ?? [], time];

        // In a table with a named column, no other one identifies a row.
        var columns = version
            .Schema.Zip(schema, (stored, matched) => (Stored: stored, Matched: matched))
            .Where(column =>
                RowEraser.IsSearchable(column.Stored)
                && (
                    !isNamed
                    || values.Names(column.Matched.Name)
                    || wanted.Contains(column.Matched.Name)
                )
            )
            .ToList();
        var matched = columns.ConvertAll(column => column.Matched);
        var eraser = new RowEraser(values, matched);
        var layout = Derivations.HashOf([
            version.Id.Name,
            .. matched.Select(column => $"{column.Kind} {column.Name}"),
            .. keys.Select(key => key.Scope),
        ]);

        var saved = trace.FindScored(version);
        HashSet<long> scored = saved?.ErasedAt == version.ErasedAt ? [.. saved?.Rows ?? []] : [];
        var position = 0L;
        foreach (var shard in version.Shards)
        {
            var name = $"{shard.Artifact} {layout} {(scored.Count > 0 ? version.Id : "")}";
            if (skips?.Invoke(scored.Count > 0 ? $"{name} {position}" : name, position) == true)
                position += shard.Rows;
            else
                await shards.ReadAsync(
                    artifacts,
                    shard,
                    columns.ConvertAll(column => column.Stored),
                    Read,
                    cancellationToken
                );
        }

        void Read(DatasetBatch batch)
        {
            var owners = eraser.FindOwners(batch);
            var included = batch.RowsOf(split).ToHashSet();
            for (var row = 0; row < batch.Rows; row++, position++)
            {
                if (!included.Contains(row))
                    continue;

                var at = row;
                read(
                    new(
                        scored.Contains(position) ? RowOwner.Erased : owners[row],
                        isNamed,
                        column =>
                            matched.FindLastIndex(each => each.Name == column) is >= 0 and var place
                                ? RowId.TextOf(matched[place], batch.Columns[place], at)
                                : null,
                        time is null ? null : ReadTime(matched, batch, time, row)
                    ),
                    position
                );
            }
        }
    }

    /// <summary>Returns the positions of a version's erased rows, and counts those that cannot be decided.</summary>
    /// <param name="judged">The results of shards, which versions share. They are valid until further keys are found.</param>
    public async Task<(HashSet<long> Positions, RowDoubts Doubts)> JudgeAsync(
        RowTrace trace,
        DatasetManifest version,
        Dictionary<string, JudgedShard> judged,
        CancellationToken cancellationToken
    )
    {
        var keys = trace.Map.Of(version);
        List<(JudgedShard Shard, long First)> parts = [];
        Dictionary<string, JudgedShard> added = [];
        await ReadAsync(trace, version, Judge, cancellationToken, Skips);

        // A shard that could not be read to its end must not count as judged.
        foreach (var (name, shard) in added)
            judged[name] = shard;
        return (
            [.. parts.SelectMany(part => part.Shard.Erased.Select(row => part.First + row))],
            parts.Aggregate(default(RowDoubts), (sum, part) => sum.Add(part.Shard.Doubts))
        );

        bool Skips(string name, long first)
        {
            var isKnown = judged.TryGetValue(name, out var shard);
            parts.Add((shard ?? (added[name] = new()), first));
            return isKnown;
        }

        void Judge(TracedRow row, long position)
        {
            var (shard, first) = parts[^1];
            var verdict = trace.Links.Judge(row, keys);
            shard.Doubts = shard.Doubts.Add(verdict);
            if (verdict is RowVerdict.Erased)
                shard.Erased.Add(position - first);
        }
    }

    private static string? FindTimeColumn(KeyMap map, DatasetManifest version) =>
        version.Source.StartsWith(PayloadCommits.SourcePrefix, StringComparison.Ordinal)
            ? "call_time"
        : KeyMap.FindModel(version) is not null ? OutcomeSource.TimeColumn
        : map.SavedTopics.ContainsKey(version.Id.Name) ? FeatureColumns.Published
        : null;

    private static DateTimeOffset? ReadTime(
        List<DatasetColumn> columns,
        DatasetBatch batch,
        string name,
        int row
    )
    {
        // A row that may be of any age must be accounted for.
        var place = columns.FindIndex(column => column.Name == name);
        if (place < 0 || batch.Columns[place] is not { Integers: { } times } cells)
            return DateTimeOffset.MinValue;

        return cells.Missing?[row] == true ? null
            : columns[place].Kind is ColumnKind.Date
                ? new DateTimeOffset(DatasetDates.ToDate(times[row]).Ticks, TimeSpan.Zero)
            : name is "call_time" ? DateTimeOffset.FromUnixTimeMilliseconds(times[row])
            : DateTimeOffset.MinValue;
    }

    /// <summary>The erased rows of a shard, counted from its beginning.</summary>
    public sealed class JudgedShard
    {
        public List<long> Erased { get; } = [];

        public RowDoubts Doubts { get; set; }
    }
}
