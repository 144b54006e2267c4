using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Images;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Browsing;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Datasets.Browsing;

/// <summary>Finds and reads rows of a dataset version for display. It holds one batch of rows at a time.</summary>
public sealed class DatasetRows(
    ILocalArtifacts artifacts,
    IDatasetShards reader,
    IRowExpressions sql,
    TimeProvider time
)
{
    // The time is checked after this many rows, because a SQL condition can be arbitrarily slow.
    private const int SliceRows = 64;

    // Decoding the rows in between is cheaper than opening the shard again, up to this distance.
    private const int MaxGap = 4_096;

    /// <summary>The time after which a search returns what it has found so far.</summary>
    public TimeSpan TimeLimit { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Counts the matching rows, and returns one page of them.</summary>
    /// <param name="filter">The conditions.</param>
    /// <param name="from">The position of the first row to search.</param>
    /// <param name="offset">The number of matches before the page.</param>
    /// <param name="limit">The page's size.</param>
    /// <exception cref="Contracts.InvalidInputException">The SQL condition is invalid, or fails for a row.</exception>
    public async Task<RowMatches> FindAsync(
        DatasetManifest version,
        RowFilter filter,
        long from,
        int offset,
        int limit,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(version);
        ArgumentNullException.ThrowIfNull(filter);
        if (filter.IsEmpty)
        {
            var rows = Math.Max(0, version.Rows - from);
            var shown = Enumerable.Range(0, (int)Math.Clamp(rows - offset, 0, limit));
            return new RowMatches([.. shown.Select(row => from + offset + row)], rows, null);
        }

        using var condition = new RowCondition(filter, version.Schema, sql);
        var started = time.GetTimestamp();
        var next = from;
        var total = 0L;
        List<long> page = [];
        foreach (var (shard, start) in ShardScan.Locate(version.Shards))
        {
            if (next < start + shard.Rows && !MustStop())
                await ShardScan.RunAsync(
                    artifacts,
                    shard,
                    path => Search(path, next - start),
                    cancellationToken
                );
        }
        return new RowMatches(page, total, next < version.Rows ? next : null);

        // Every search advances by at least one slice, so that continuing it eventually reaches the end.
        bool MustStop() => next > from && time.GetElapsedTime(started) >= TimeLimit;

        void Search(string path, long skip)
        {
            foreach (var batch in reader.ReadRows(path, condition.Columns, skip, long.MaxValue))
            {
                for (var first = 0; first < batch.Rows; first += SliceRows)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    if (MustStop())
                        return;

                    var count = Math.Min(SliceRows, batch.Rows - first);
                    foreach (var row in condition.Match(batch, first, count))
                    {
                        if (total++ >= offset && page.Count < limit)
                            page.Add(next + row - first);
                    }
                    next += count;
                }
            }
        }
    }

    /// <summary>Reads some columns of the rows at these positions, which must be in ascending order.</summary>
    public async Task<IReadOnlyList<ShownRow>> ReadAsync(
        IReadOnlyList<DatasetShard> shards,
        IReadOnlyList<ImagePack>? packs,
        IReadOnlyList<DatasetColumn> columns,
        IReadOnlyList<long> positions,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(columns);
        List<ShownRow> rows = [];
        foreach (var (shard, start) in ShardScan.Locate(shards))
        {
            var wanted = new Queue<long>(
                positions.Where(position => position >= start && position < start + shard.Rows)
            );
            if (wanted.Count > 0)
                await ShardScan.RunAsync(
                    artifacts,
                    shard,
                    path => Read(path, start, wanted),
                    cancellationToken
                );
        }
        if (DatasetSchemas.HasImageFiles(columns))
            await AddThumbnailsAsync(rows, columns, packs, cancellationToken);
        return rows;

        void Read(string path, long start, Queue<long> wanted)
        {
            while (wanted.TryPeek(out var next))
            {
                var last = wanted.Aggregate(
                    (end, position) => position - end <= MaxGap ? position : end
                );
                foreach (var batch in reader.ReadRows(path, columns, next - start, last - next + 1))
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    for (
                        ;
                        wanted.TryPeek(out var position) && position < next + batch.Rows;
                        wanted.Dequeue()
                    )
                        rows.Add(Show(batch, (int)(position - next), position));
                    next += batch.Rows;
                }
                if (next <= last)
                    throw new InvalidDataException(
                        $"Shard {path} has fewer rows than its dataset version declares."
                    );
            }
        }

        ShownRow Show(DatasetBatch batch, int row, long position) =>
            new(
                position,
                DatasetSplits.Names[batch.Splits[row]],
                [
                    .. columns.Zip(batch.Columns, (column, values) =>
                        ShownCell.Of(column, values, row)
                    ),
                ]
            );
    }

    // Until now, the cells of image files hold hashes.
    private async Task AddThumbnailsAsync(
        List<ShownRow> rows,
        IReadOnlyList<DatasetColumn> columns,
        IReadOnlyList<ImagePack>? packs,
        CancellationToken cancellationToken
    )
    {
        using var images = await DatasetImages.OpenAsync(
            artifacts,
            packs,
            rows.SelectMany(row => row.Cells.Select(HashOf)),
            cancellationToken
        );
        await DedicatedThread.RunAsync(
            () =>
            {
                for (var i = 0; i < rows.Count; i++)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    rows[i] = rows[i] with { Cells = [.. rows[i].Cells.Select(Show)] };
                }
            },
            cancellationToken
        );

        string? HashOf(ShownCell cell, int column) =>
            columns[column].Kind is ColumnKind.ImageFile ? cell.Text : null;

        ShownCell Show(ShownCell cell, int column) =>
            HashOf(cell, column) is { } hash
                ? ShownCell.OfImageFile(images.Read(hash), images.NameOf(hash))
                : cell;
    }
}
