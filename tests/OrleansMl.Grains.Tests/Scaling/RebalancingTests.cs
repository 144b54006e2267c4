using Orleans.Metadata;
using Orleans.Runtime;
using Orleans.Runtime.Placement;
using OrleansMl.Contracts.Models;
using OrleansMl.Grains.Scaling;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;

namespace OrleansMl.Grains.Tests.Scaling;

public sealed class RebalancingTests
{
    private static CancellationToken Cancel => GrainCluster.Cancel;

    [Fact]
    public async Task Half_of_the_busy_grains_move_to_a_new_silo_and_idle_ones_stay()
    {
        await using var cluster = await GrainCluster.StartAsync();
        var idle = cluster.Model("idle");
        IModelGrain[] busy = [.. Enumerable.Range(0, 4).Select(i => cluster.Model($"busy-{i}"))];
        foreach (var model in busy.Append(idle))
            await model.RegisterVersionAsync(TestModels.Registration("c1"), Cancel);
        var first = cluster.Inner.Silos[0];
        var added = await cluster.AddSiloAsync();
        await cluster.WaitUntilWarmAsync();

        // The load grows, so the first period understates what each move takes along.
        await RunPeriodAsync(cluster, busy, callsPerGrain: 120);
        await RunPeriodAsync(cluster, busy);
        Assert.All(busy, model => Assert.Equal(first.SiloAddress, cluster.SiloOf(model)));

        // The stored state differs from the activation's, as after a failed write that took effect.
        foreach (var model in busy)
            cluster.Storage.WriteElsewhere($"{model.GetGrainId()}");
        var departures = busy.Select(model => cluster.ActivationOf(model)!.Deactivated).ToList();
        await RunPeriodAsync(cluster, busy);
        await Task.WhenEach(departures).Take(2).ToListAsync(Cancel);
        var moved = busy.Where(model => added.SiloAddress.Equals(cluster.SiloOf(model))).ToList();

        Assert.Equal(2, moved.Count);
        foreach (var model in moved)
            await model.RegisterVersionAsync(TestModels.Registration("c2"), Cancel);
        for (var period = 0; period < 3; period++)
            await RunPeriodAsync(cluster, busy);
        Assert.Equal(moved, busy.Where(model => added.SiloAddress.Equals(cluster.SiloOf(model))));
        Assert.Equal(first.SiloAddress, cluster.SiloOf(idle));
    }

    [Theory]
    // One hot grain would only move the problem.
    [InlineData(new[] { 100.0 }, new[] { 0.0 }, 0)]
    [InlineData(new[] { 51.0, 49 }, new[] { 0.0, 0, 0 }, 1)]
    // Too little load, then too small a difference.
    [InlineData(new[] { 4.0, 4, 4, 4 }, new[] { 0.0 }, 0)]
    [InlineData(new[] { 30.0, 30, 30, 30 }, new[] { 90.0 }, 0)]
    // The other busy silo fills the other half of the new one.
    [InlineData(new[] { 10.0, 10, 10, 10, 10, 10 }, new[] { 60.0, 0 }, 2)]
    public void Grains_move_only_if_that_evens_out_the_load(
        double[] grains,
        double[] peers,
        int moves
    ) =>
        Assert.Equal(
            moves,
            RebalancingPlan.Create(grains.Sum(), grains, peers, minExcess: 10).Count
        );

    /// <summary>Calls the grains concurrently, ends the period, and lets the silos plan.</summary>
    private static async Task RunPeriodAsync(
        GrainCluster cluster,
        IModelGrain[] models,
        int callsPerGrain = 200
    )
    {
        var calls = models.SelectMany(model =>
            Enumerable.Range(0, callsPerGrain).Select(_ => model.GetAsync(Cancel))
        );
        Assert.All(await Task.WhenAll(calls), Assert.NotNull);

        cluster.Time.Advance(new RebalancingOptions().Period);
        foreach (var rebalancer in cluster.Inner.Silos.Select(silo => silo.Get<GrainRebalancer>()))
        {
            rebalancer.MeasureCallsPerSecond();
            await rebalancer.Planning;
        }
    }
}
