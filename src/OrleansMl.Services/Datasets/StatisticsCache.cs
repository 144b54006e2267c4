using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Datasets;

/// <summary>Keeps statistics among a dataset's cached results, which an erasure or a deletion drops.</summary>
internal sealed class StatisticsCache(ShardCache cache) : IStatisticsCache
{
    private const string Kind = "held-out-statistics";

    /// <summary>Drops a dataset's entries if a commit replaces its rows, and no later append would drop them.</summary>
    public static Task DropReplacedAsync(
        IArtifactReferences references,
        string dataset,
        DatasetCommit commit,
        CancellationToken cancellationToken
    ) =>
        commit is { AppendTo: null, Splits.Time: null }
            ? ShardCache.ClearAsync(references, $"dataset/{dataset}/{Kind}", cancellationToken)
            : Task.CompletedTask;

    public async Task<ICachedStatistics> OpenAsync(
        string dataset,
        CancellationToken cancellationToken
    )
    {
        var prefix = ShardCache.PrefixOf($"dataset/{dataset}", Kind);
        return new Entries(cache, prefix, await cache.ListAsync(prefix, cancellationToken));
    }

    private sealed record Entry(IReadOnlyList<SplitStatistics> Statistics) : IShardResult
    {
        public IEnumerable<ArtifactId> GetFiles() => [];
    }

    private sealed class Entries(
        ShardCache cache,
        string prefix,
        ILookup<string, ArtifactId> stored
    ) : ICachedStatistics
    {
        public async Task<IReadOnlyList<SplitStatistics>> GetOrAddAsync(
            string key,
            Func<Task<IReadOnlyList<SplitStatistics>>> compute,
            CancellationToken cancellationToken
        )
        {
            var hash = ShardCache.HashOf(key);
            foreach (var id in stored[hash])
            {
                if (await cache.ReadAsync<Entry>(id, cancellationToken) is { } entry)
                    return entry.Statistics;
            }

            var statistics = await compute();
            await cache.WriteAsync(prefix, hash, new Entry(statistics), cancellationToken);
            return statistics;
        }

        public Task KeepOnlyAsync(IEnumerable<string> keys, CancellationToken cancellationToken) =>
            stored.Count == 0
                ? Task.CompletedTask
                : cache.TrimAsync(
                    prefix,
                    keys.Select(ShardCache.HashOf).ToHashSet(),
                    cancellationToken
                );
    }
}
