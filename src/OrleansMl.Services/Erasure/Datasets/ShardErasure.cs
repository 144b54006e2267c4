using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Services.Erasure.Datasets;

/// <summary>
/// Searches and rewrites shards for one erasure, a batch at a time. A shard that versions share is processed once, and stays shared.
/// </summary>
internal sealed class ShardErasure(ILocalArtifacts artifacts, IDatasetShards shards)
{
    private readonly Dictionary<string, (RowEraser Erased, RowEraser Others)> _searched = [];
    private readonly Dictionary<(string Key, DatasetShard Shard), DatasetShard> _rewritten = [];
    private readonly List<string> _summarized = [];
    private DatasetStatistics? _statistics;

    /// <summary>Counts the rows to remove, including those at some positions, and the cells to redact.</summary>
    /// <returns>That, and what only <see cref="ErasedValues.Everywhere"/> matches in the rest.</returns>
    public async Task<(Matches Erased, Matches Others)> CountAsync(
        DatasetManifest version,
        ErasedValues values,
        HashSet<long> positions,
        CancellationToken cancellationToken
    )
    {
        DatasetColumn[] columns = [.. version.Schema.Where(RowEraser.IsSearchable)];
        List<(RowEraser Erased, RowEraser Others)> found = [];
        foreach (var (shard, key, first) in Enumerate(version, values, positions))
        {
            if (!_searched.TryGetValue(key, out var erasers))
            {
                erasers = (new(values, columns), new(values.Everywhere, columns));
                var filter = CreateFilter(erasers.Erased, positions, first, cancellationToken);
                await ReadAsync(
                    shard,
                    columns,
                    batch =>
                    {
                        var kept = filter(batch);
                        if (values.Everywhere != values && kept.Rows > 0)
                            erasers.Others.Apply(kept);
                    },
                    cancellationToken
                );
            }
            _searched[key] = erasers;
            found.Add(erasers);
        }

        return (
            Sum(found.ConvertAll(shard => shard.Erased)),
            Sum(found.ConvertAll(shard => shard.Others))
        );

        static Matches Sum(List<RowEraser> shards) =>
            new(
                shards.Sum(shard => shard.RemovedRows),
                shards.Sum(shard => shard.RedactedCells),
                [.. shards.SelectMany(shard => shard.Columns).Distinct()]
            );
    }

    /// <summary>Returns a version's shards without what <see cref="CountAsync"/> has found.</summary>
    public async Task<List<DatasetShard>> RewriteAsync(
        DatasetManifest version,
        ErasedValues values,
        HashSet<long> positions,
        CancellationToken cancellationToken
    )
    {
        List<DatasetShard> kept = [];
        foreach (var (shard, key, first) in Enumerate(version, values, positions))
        {
            var found = _searched[key].Erased;
            if (found.RemovedRows == shard.Rows)
                continue;

            if (found.RemovedRows + found.RedactedCells == 0)
            {
                kept.Add(shard);
                continue;
            }

            // The same file can have other runs in another version.
            if (!_rewritten.TryGetValue((key, shard), out var rewritten))
            {
                var filter = CreateFilter(
                    new(values, version.Schema),
                    positions,
                    first,
                    cancellationToken
                );
                rewritten = (
                    await shards.RewriteAsync(
                        artifacts,
                        shard,
                        version.Schema,
                        (batch, _, _) => filter(batch),
                        cancellationToken
                    )
                )!;
                _rewritten[(key, shard)] = rewritten;
            }
            kept.Add(rewritten with { Units = shard.Units });
        }
        return kept;
    }

    /// <summary>Computes statistics. If the shards extend those of the previous call, as an append's do, only the new ones are read.</summary>
    public async Task<IReadOnlyList<SplitStatistics>> SummarizeAsync(
        IReadOnlyList<DatasetColumn> schema,
        List<DatasetShard> all,
        CancellationToken cancellationToken
    )
    {
        var types = HashOf(schema);
        var keys = all.ConvertAll(shard => $"{shard.Artifact} {types}");
        var known = keys.Take(_summarized.Count).SequenceEqual(_summarized) ? _summarized.Count : 0;
        var statistics = known > 0 ? _statistics! : new(schema, new StatisticsLimits());

        _summarized.Clear();
        foreach (var shard in all.Skip(known))
            await ReadAsync(shard, schema, statistics.Add, cancellationToken);

        _statistics = statistics;
        _summarized.AddRange(keys);
        return await DedicatedThread.RunAsync(statistics.ToStatistics, cancellationToken);
    }

    private static Func<DatasetBatch, DatasetBatch> CreateFilter(
        RowEraser eraser,
        HashSet<long> positions,
        long first,
        CancellationToken cancellationToken
    ) =>
        batch =>
        {
            cancellationToken.ThrowIfCancellationRequested();
            var kept = eraser.Apply(
                batch,
                positions.Count == 0 ? null : row => positions.Contains(first + row)
            );
            first += batch.Rows;
            return kept;
        };

    private static IEnumerable<(DatasetShard Shard, string Key, long First)> Enumerate(
        DatasetManifest version,
        ErasedValues values,
        HashSet<long> positions
    )
    {
        var ordered = new SortedSet<long>(positions);
        var types = HashOf(version.Schema);
        var first = 0L;
        foreach (var shard in version.Shards)
        {
            var start = first;
            var rows = ordered
                .GetViewBetween(start, start + Math.Max(0, shard.Rows - 1))
                .Select(position => $"{position - start}");
            yield return (
                shard,
                $"{shard.Artifact} {values.Everywhere == values} {Derivations.HashOf(rows.Prepend(types))}",
                first
            );
            first += shard.Rows;
        }
    }

    // A later version may read a shard's integers as floating-point numbers.
    private static string HashOf(IReadOnlyList<DatasetColumn> schema) =>
        Derivations.HashOf(schema.Select(column => $"{column.Kind} {column.Name}"));

    private Task ReadAsync(
        DatasetShard shard,
        IReadOnlyList<DatasetColumn> columns,
        Action<DatasetBatch> read,
        CancellationToken cancellationToken
    ) => shards.ReadAsync(artifacts, shard, columns, read, cancellationToken);

    public sealed record Matches(long Rows, long Cells, List<string> Columns);
}
