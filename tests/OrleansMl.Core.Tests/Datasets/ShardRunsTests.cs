using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Core.Tests.Datasets;

public sealed class ShardRunsTests
{
    [Fact]
    public void A_merged_shard_is_divided_between_the_versions_that_added_its_rows()
    {
        var merged = Shard(0).WithRuns([Run(2, since: 1), Run(3, since: 2), Run(1, since: 3)]);
        var dataset = Manifests.Of("rows") with
        {
            Shards = [merged, Shard(4) with { SinceVersion = 4 }],
        };
        DatasetBatch[] batches = [Batch(0, 1, 2, 3), Batch(4, 5)];

        var (selected, others) = ShardPart.Divide(dataset, version => version == 2);

        Assert.Equal([2, 3, 4], Values(Assert.Single(selected)));
        Assert.Equal([0, 1, 5], Values(others[0]));
        Assert.Equal([3, 4], others.Select(part => part.Rows));
        Assert.Equal(
            [(2, 4), (6, 4)],
            dataset.AddedAfter(1).Select(range => (range.Position, range.Rows))
        );

        IEnumerable<long> Values(ShardPart part) =>
            part.Select(batches).SelectMany(cut => cut.Batch.Columns[0].Integers!);
    }

    [Fact]
    public void Sampled_blocks_cover_every_tenth_of_the_rows_alike()
    {
        var blocks = Enumerable.Repeat(Shard(8 * ShardRuns.BlockRows), 100).SampleBlocks(0.1);

        Assert.Equal(
            Enumerable.Repeat(8, 10),
            blocks.CountBy(block => block.Index / 10).Select(tenth => tenth.Value)
        );
    }

    private static DatasetShard Shard(long rows) =>
        new()
        {
            Artifact = default,
            Rows = rows,
            Bytes = 1,
            SinceVersion = 1,
        };

    private static RowRun Run(long rows, int since) => new() { Rows = rows, SinceVersion = since };

    private static DatasetBatch Batch(params long[] values) =>
        new(values.Length, new byte[values.Length], [new() { Integers = values }]);
}
