using Orleans.Runtime;
using OrleansMl.Contracts.Reports;
using OrleansMl.Grains.Operations;
using OrleansMl.Grains.Tests.Serving;
using OrleansMl.Grains.Tests.Serving.Sequences;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Grains.Tests.Operations;

public sealed class UnusedGrainTests
{
    private const int Callers = 200;

    private static CancellationToken Cancel => GrainCluster.Cancel;

    [Fact]
    public async Task Concurrent_calls_to_a_purged_model_and_other_empty_grains_all_succeed()
    {
        await using var cluster = await GrainCluster.StartAsync();
        var model = cluster.Model("churn");
        await model.RegisterVersionAsync(TestModels.Registration("c1"), Cancel);
        var trashable = model.AsReference<ITrashableModelGrain>();
        await trashable.TrashAsync(1, force: true, "test", Cancel);
        await trashable.PurgeAsync(1, Cancel);
        await trashable.PurgeAsync(null, Cancel);

        await ConcurrentlyAsync(async () => Assert.Null(await model.GetAsync(Cancel)));
        await ConcurrentlyAsync(() => cluster.Model("new").GetNextVersionAsync(Cancel));
        await ConcurrentlyAsync(() =>
            cluster.Grains.GetGrain<IModelReportGrain>("churn@1").ListAsync(Cancel)
        );
    }

    [Fact]
    public async Task Sequences_that_reuse_one_id_share_an_activation()
    {
        await using var world = await SequenceWorld.StartAsync(silos: 1);
        var request = SequenceWorld.Request("s", 1, start: true, end: true);
        await world.SumAsync(request);
        var first = await ActivationsAsync(world.Cluster, "model-sequence");

        await world.SumAsync(request);

        Assert.Equal(
            Assert.Single(first),
            Assert.Single(await ActivationsAsync(world.Cluster, "model-sequence"))
        );
    }

    [Fact]
    public async Task An_empty_grain_is_deactivated_once_calls_pause_unless_it_has_gained_state()
    {
        await using var cluster = await GrainCluster.StartAsync();
        await cluster.Model("created").GetAsync(Cancel);
        await cluster.Model("created").RegisterVersionAsync(TestModels.Registration("c1"), Cancel);
        await cluster.Model("missing").GetAsync(Cancel);
        Assert.True(
            cluster.Inner.TryGetGrainContext(cluster.Model("missing").GetGrainId(), out var missing)
        );

        cluster.Time.Advance(UnusedGrainExtensions.Linger);
        await missing.Deactivated.WaitAsync(Cancel);

        Assert.Single(await ActivationsAsync(cluster, "model"));
    }

    private static Task ConcurrentlyAsync(Func<Task> call) =>
        Task.WhenAll(Enumerable.Range(0, Callers).Select(_ => call()));

    private static async Task<List<ActivationId>> ActivationsAsync(
        GrainCluster cluster,
        string type
    )
    {
        var grains = await cluster
            .Grains.GetGrain<IManagementGrain>(0)
            .GetActiveGrains(GrainType.Create(type), Cancel);
        return grains.ConvertAll(grain =>
            cluster.Inner.TryGetGrainContext(grain, out var context)
                ? context.ActivationId
                : default
        );
    }
}
