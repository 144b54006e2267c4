using Microsoft.Extensions.Caching.Memory;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Browsing;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Services.Datasets.Browsing;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Console.Datasets;

/// <summary>
/// Reads rows and distributions for pages, a few requests at a time. Distributions are cached by the hashes of their shards, which only a
/// manifest reveals, so the cache cannot outlive a viewer's access.
/// </summary>
internal sealed class DatasetReader(DatasetRows rows, DatasetProfiler profiler) : IDisposable
{
    private const int MaxCachedColumns = 4_000;
    private static readonly TimeSpan CacheTime = TimeSpan.FromMinutes(30);

    private readonly MemoryCache _cache = new(
        new MemoryCacheOptions { SizeLimit = MaxCachedColumns, CompactionPercentage = 0.5 }
    );
    private readonly ScanSlots _slots = new();

    public async Task<(RowMatches Matches, IReadOnlyList<ShownRow> Rows)> ReadRowsAsync(
        DatasetManifest version,
        IReadOnlyList<DatasetColumn> columns,
        RowFilter filter,
        (long From, int Offset, int Limit) page,
        CancellationToken cancellationToken
    )
    {
        using var slot = await _slots.TakeAsync(cancellationToken);
        var matches = await rows.FindAsync(
            version,
            filter,
            page.From,
            page.Offset,
            page.Limit,
            cancellationToken
        );
        return (
            matches,
            await rows.ReadAsync(
                version.Shards,
                version.ImagePacks,
                columns,
                matches.Positions,
                cancellationToken
            )
        );
    }

    /// <summary>Reads the rows at these positions, which must be in ascending order.</summary>
    public Task<IReadOnlyList<ShownRow>> ReadRowsAsync(
        DatasetManifest version,
        IReadOnlyList<DatasetColumn> columns,
        IReadOnlyList<long> positions,
        CancellationToken cancellationToken
    ) =>
        ScanAsync(
            () =>
                rows.ReadAsync(
                    version.Shards,
                    version.ImagePacks,
                    columns,
                    positions,
                    cancellationToken
                ),
            cancellationToken
        );

    /// <summary>Runs another reader of rows within the same limit.</summary>
    public async Task<T> ScanAsync<T>(Func<Task<T>> scan, CancellationToken cancellationToken)
    {
        using var slot = await _slots.TakeAsync(cancellationToken);
        return await scan();
    }

    public Task<IReadOnlyList<ColumnProfile>> DescribeAsync(
        DatasetManifest version,
        IReadOnlyList<DatasetColumn> columns,
        CancellationToken cancellationToken
    ) =>
        CacheAsync(
            ["all", .. KeyOf(version.Shards.GetRanges(), columns)],
            () => profiler.DescribeAsync(version.Shards.GetRanges(), columns, cancellationToken),
            cancellationToken
        );

    public Task<IReadOnlyList<ColumnProfile>> DescribeSplitsAsync(
        DatasetManifest version,
        IReadOnlyList<DatasetColumn> columns,
        CancellationToken cancellationToken
    ) =>
        CacheAsync(
            ["splits", .. KeyOf(version.Shards.GetRanges(), columns)],
            () =>
                profiler.DescribeSplitsAsync(
                    version.Shards.GetRanges(),
                    columns,
                    cancellationToken
                ),
            cancellationToken
        );

    public Task<IReadOnlyList<ColumnProfile>> CompareAsync(
        (IReadOnlyList<ShardRange> Rows, IReadOnlyList<DatasetColumn> Columns) before,
        (IReadOnlyList<ShardRange> Rows, IReadOnlyList<DatasetColumn> Columns) after,
        CancellationToken cancellationToken
    ) =>
        CacheAsync(
            [.. KeyOf(before.Rows, before.Columns), "against", .. KeyOf(after.Rows, after.Columns)],
            () => profiler.CompareAsync(before, after, cancellationToken),
            cancellationToken
        );

    public void Dispose()
    {
        _cache.Dispose();
        _slots.Dispose();
    }

    private static IEnumerable<string> KeyOf(
        IReadOnlyList<ShardRange> rows,
        IReadOnlyList<DatasetColumn> columns
    ) =>
        rows.Select(range => $"{range.Shard.Artifact.Hex} {range.Skip} {range.Rows}")
            .Concat(
                columns.SelectMany(column =>
                    column.TruthWords.Prepend($"{column.Kind} {column.Name}")
                )
            );

    private async Task<IReadOnlyList<ColumnProfile>> CacheAsync(
        IEnumerable<string> parts,
        Func<Task<IReadOnlyList<ColumnProfile>>> compute,
        CancellationToken cancellationToken
    )
    {
        var key = Derivations.HashOf(parts);
        if (_cache.Get<IReadOnlyList<ColumnProfile>>(key) is { } cached)
            return cached;

        // A request that was ahead in the queue may have computed the same.
        using var slot = await _slots.TakeAsync(cancellationToken);
        var profiles = _cache.Get<IReadOnlyList<ColumnProfile>>(key) ?? await compute();
        return _cache.Set(
            key,
            profiles,
            new MemoryCacheEntryOptions { Size = profiles.Count + 1, SlidingExpiration = CacheTime }
        );
    }

    private sealed class ScanSlots()
        : QueuedSlots(
            running: 3,
            queued: 100,
            "Too many dataset pages are reading rows on this silo: 3 reads are running and 100 are queued. Retry later."
        );
}
