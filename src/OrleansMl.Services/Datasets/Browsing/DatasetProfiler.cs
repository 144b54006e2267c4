using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Browsing;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Datasets.Browsing;

/// <summary>
/// Computes column distributions from the rows, because a manifest's few quantiles give no usable histogram. A table of more than a million
/// rows or 20 million values is sampled. Columns are read a few at a time, which bounds the memory.
/// </summary>
public sealed class DatasetProfiler(ILocalArtifacts artifacts, IDatasetShards reader)
{
    private const long MaxRows = 1_000_000;
    private const long MaxValues = 20_000_000;
    private const long MaxBytesPerPass = 64L << 20;

    // Reading a pixel costs far less than sorting a number.
    private const int ElementsPerValue = 16;

    /// <summary>Profiles columns over one group of rows.</summary>
    public Task<IReadOnlyList<ColumnProfile>> DescribeAsync(
        IReadOnlyList<ShardRange> rows,
        IReadOnlyList<DatasetColumn> columns,
        CancellationToken cancellationToken
    ) => ProfileAsync([(rows, columns)], bySplit: false, cancellationToken);

    /// <summary>Profiles columns with one group per split, in the order of <see cref="DatasetSplits.Names"/>.</summary>
    public Task<IReadOnlyList<ColumnProfile>> DescribeSplitsAsync(
        IReadOnlyList<ShardRange> rows,
        IReadOnlyList<DatasetColumn> columns,
        CancellationToken cancellationToken
    ) => ProfileAsync([(rows, columns)], bySplit: true, cancellationToken);

    /// <summary>Profiles two groups of rows, and measures the drift. Columns at the same position must have comparable types.</summary>
    public Task<IReadOnlyList<ColumnProfile>> CompareAsync(
        (IReadOnlyList<ShardRange> Rows, IReadOnlyList<DatasetColumn> Columns) before,
        (IReadOnlyList<ShardRange> Rows, IReadOnlyList<DatasetColumn> Columns) after,
        CancellationToken cancellationToken
    ) => ProfileAsync([before, after], bySplit: false, cancellationToken);

    private async Task<IReadOnlyList<ColumnProfile>> ProfileAsync(
        (IReadOnlyList<ShardRange> Rows, IReadOnlyList<DatasetColumn> Columns)[] sources,
        bool bySplit,
        CancellationToken cancellationToken
    )
    {
        var schema = sources[0].Columns;
        var valuesPerRow = schema.Sum(column =>
            1 + (column.Shape.Aggregate(1L, (a, b) => a * b) / ElementsPerValue)
        );
        var maxRows = Math.Clamp(MaxValues / Math.Max(1, valuesPerRow), 1, MaxRows);
        var rows = sources.Sum(source => Math.Min(maxRows, source.Rows.Sum(range => range.Rows)));

        List<ColumnProfile> profiles = [];
        foreach (var pass in PlanPasses(schema, rows))
        {
            List<ColumnValues[]> groups = [];
            foreach (var (ranges, columns) in sources)
                groups.AddRange(
                    await CollectAsync(
                        ranges,
                        [.. columns.Take(pass)],
                        maxRows,
                        bySplit,
                        cancellationToken
                    )
                );

            await DedicatedThread.RunAsync(
                () => profiles.AddRange(groups[0].Select((_, i) => Profile(groups, i))),
                cancellationToken
            );
        }
        return profiles;

        ColumnProfile Profile(List<ColumnValues[]> groups, int column)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var values = groups.ConvertAll(group => group[column]);
            var profile = ColumnProfiler.Profile(values);
            return sources.Length == 2
                ? profile with
                {
                    Drift = ColumnDrift.Of(profile, values[0], values[1], schema.Count),
                }
                : profile;
        }
    }

    private static IEnumerable<Range> PlanPasses(IReadOnlyList<DatasetColumn> schema, long rows)
    {
        var first = 0;
        var bytes = 0L;
        for (var i = 0; i < schema.Count; i++)
        {
            // A growing list can take twice its length, and a counted text about 400 bytes.
            bytes += rows * 2 * sizeof(double);
            if (schema[i].Kind is ColumnKind.Text)
                bytes += Math.Min(rows, 2 * ColumnValues.MaxCategories) * 400;

            if (bytes < MaxBytesPerPass && i < schema.Count - 1)
                continue;
            yield return first..(i + 1);
            first = i + 1;
            bytes = 0;
        }
    }

    private async Task<ColumnValues[][]> CollectAsync(
        IReadOnlyList<ShardRange> ranges,
        DatasetColumn[] columns,
        long maxRows,
        bool bySplit,
        CancellationToken cancellationToken
    )
    {
        ColumnValues[][] groups =
        [
            .. Enumerable
                .Range(0, bySplit ? DatasetSplits.Names.Count : 1)
                .Select(_ => Array.ConvertAll(columns, column => new ColumnValues(column))),
        ];
        foreach (var (shard, runs) in ShardScan.Sample(ranges, maxRows))
            await ShardScan.RunAsync(
                artifacts,
                shard,
                path => Collect(path, runs),
                cancellationToken
            );
        return groups;

        void Collect(string path, List<(long Skip, long Take)> runs)
        {
            foreach (
                var batch in runs.SelectMany(run =>
                    reader.ReadRows(path, columns, run.Skip, run.Take)
                )
            )
            {
                cancellationToken.ThrowIfCancellationRequested();
                for (var column = 0; column < columns.Length; column++)
                {
                    var values = batch.Columns[column];
                    for (var row = 0; row < batch.Rows; row++)
                        groups[bySplit ? batch.Splits[row] : 0][column].Add(values, row);
                }
            }
        }
    }
}
