using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Work;
using OrleansMl.Testing;

namespace OrleansMl.Silo.Tests.Features;

public sealed class ViewSegmentTests
{
    private static readonly DatasetColumn[] Schema =
    [
        new() { Name = "id", Kind = ColumnKind.Integer },
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_small_append_to_a_large_view_gets_a_file_of_its_own()
    {
        await using var cluster = new InProcessTestClusterBuilder(1).AddOrleansMl().Build();
        await cluster.DeployAsync(Cancel);
        var services = cluster.Silos[0].ServiceProvider;
        var grains = services.GetRequiredService<IGrainFactory>();
        var view = grains.GetGrain<IFeatureViewGrain>("visits");

        await AppendAsync(rows: 10_000, after: null);
        await view.SaveAsync(
            "{ dataset: visits, keys: [id], features: [{ name: n, aggregation: count }] }",
            "test",
            Cancel
        );
        Assert.Equal((Files: 1, Keys: 10_000, Rows: 10_000), await PublishAsync("first"));

        await AppendAsync(rows: 10, after: 1);
        Assert.Equal((Files: 2, Keys: 10_000, Rows: 10_010), await PublishAsync("second"));

        async Task AppendAsync(int rows, int? after)
        {
            var ids = new ColumnBatch
            {
                Integers = [.. Enumerable.Range(0, rows).Select(id => (long)id)],
            };
            var written = await services
                .GetRequiredService<IDatasetShardWriter>()
                .WriteAsync(Schema, new DatasetBatch(rows, new byte[rows], [ids]), Cancel);
            var commit = new DatasetCommit
            {
                CommandId = $"after-{after ?? 0}",
                AppendTo = after,
                Schema = written.Schema,
                NewShards = [written.Shard],
                Splits = new SplitPolicy(),
                Statistics = DatasetStatistics.Combine(
                    (
                        await grains.GetGrain<IDatasetGrain>("visits").GetVersionAsync(null, Cancel)
                    )?.Statistics
                        ?? [],
                    written.Statistics,
                    new StatisticsLimits()
                ),
            };
            await grains.GetGrain<IDatasetGrain>("visits").CommitAsync(commit, Cancel);
        }

        async Task<(int Files, long Keys, long Rows)> PublishAsync(string id)
        {
            var task = grains.GetGrain<IWorkGrain>(id);
            var state = await task.SubmitAsync(
                new() { Kind = "features", Document = "views: [visits]" },
                Cancel
            );
            while (!WorkStateMachine.HasEnded(state.Phase))
                state = (await task.WaitAsync(state.Revision, Cancel))!;

            var published = (await view.GetAsync(null, Cancel))!.Published!;
            var files = await services
                .GetRequiredService<IArtifactReferences>()
                .ListAsync("feature/visits@", Cancel);
            return (files.Count, published.Keys, published.Rows);
        }
    }
}
