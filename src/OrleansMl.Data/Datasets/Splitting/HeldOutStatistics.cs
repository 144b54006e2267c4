using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets.Splitting;

/// <summary>
/// Sums the statistics of the held-out rows of shards that no split boundary crosses. It caches each shard, and each aligned block of 4,
/// 16, 64… shards, so an append reads a number of entries that is logarithmic in the held-out rows.
/// </summary>
/// <param name="shards">The shards by their index in the version.</param>
/// <param name="cache">Null to read every shard.</param>
internal sealed class HeldOutStatistics(
    IReadOnlyDictionary<int, DatasetShard> shards,
    IReadOnlyList<DatasetColumn> schema,
    StatisticsLimits limits,
    ShardFiles files,
    ICachedStatistics? cache,
    CancellationToken cancellationToken
)
{
    private const int BlockSize = 4;

    // A later version may read a shard's integers as floating-point numbers.
    private readonly string _format = JsonSerializer.Serialize(
        new { Columns = schema.Select(column => $"{column.Kind} {column.Name}"), Limits = limits },
        ContractsJson.Options
    );

    /// <summary>Returns the sum, and drops the cache's other entries.</summary>
    public async Task<IReadOnlyList<SplitStatistics>> SumAsync()
    {
        List<Block> blocks = [];
        foreach (var index in shards.Keys.Order())
        {
            blocks.Add(new(index, 1));
            while (blocks.Count >= BlockSize && Join(blocks[^BlockSize], blocks[^1]) is { } whole)
            {
                blocks.RemoveRange(blocks.Count - BlockSize, BlockSize);
                blocks.Add(whole);
            }
        }

        var sum = await SumAsync(blocks);
        if (cache is not null)
            await cache.KeepOnlyAsync(blocks.SelectMany(ListKeys), cancellationToken);
        return sum;
    }

    private static IEnumerable<Block> PartsOf(Block block) =>
        Enumerable
            .Range(0, block.Count == 1 ? 0 : BlockSize)
            .Select(i => new Block(
                block.First + (i * block.Count / BlockSize),
                block.Count / BlockSize
            ));

    private Block? Join(Block first, Block last)
    {
        var whole = new Block(first.First, first.Count * BlockSize);
        var isWhole =
            whole.First % whole.Count == 0
            && PartsOf(whole).Last() == last
            && Enumerable.Range(whole.First, whole.Count).All(shards.ContainsKey);
        return isWhole ? whole : null;
    }

    private async Task<IReadOnlyList<SplitStatistics>> SumAsync(IEnumerable<Block> blocks)
    {
        IReadOnlyList<SplitStatistics> sum = [];
        foreach (var block in blocks)
        {
            var part = await (
                cache?.GetOrAddAsync(KeyOf(block), () => ComputeAsync(block), cancellationToken)
                ?? ComputeAsync(block)
            );
            sum = await DedicatedThread.RunAsync(
                () => DatasetStatistics.Combine(sum, part, limits),
                cancellationToken
            );
        }
        return sum;
    }

    private async Task<IReadOnlyList<SplitStatistics>> ComputeAsync(Block block)
    {
        if (block.Count > 1)
            return await SumAsync(PartsOf(block));

        var statistics = new DatasetStatistics(schema, limits);
        await files.ReadAsync(shards[block.First], schema, batch =>
            statistics.Add(
                batch,
                batch.Splits.Contains(DatasetSplits.Train)
                    ? row => batch.Splits[row] != DatasetSplits.Train
                    : null
            )
        );
        return await DedicatedThread.RunAsync(statistics.ToStatistics, cancellationToken);
    }

    // The parts stay cached, for when a boundary moves into the block.
    private IEnumerable<string> ListKeys(Block block) =>
        PartsOf(block).SelectMany(ListKeys).Append(KeyOf(block));

    private string KeyOf(Block block) =>
        _format
        + string.Join(
            ' ',
            Enumerable.Range(block.First, block.Count).Select(i => shards[i].Artifact)
        );

    private sealed record Block(int First, int Count);
}
