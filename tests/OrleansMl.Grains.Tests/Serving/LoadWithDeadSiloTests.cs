using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Serving.Residency;
using OrleansMl.Services.Serving.Rollout;

namespace OrleansMl.Grains.Tests.Serving;

/// <summary>A version is loaded while a silo that holds one of its model's grains goes down.</summary>
public sealed class LoadWithDeadSiloTests
{
    private static readonly ModelVersionId Version = new("churn", 1);

    [Fact]
    public async Task A_silo_that_goes_down_during_a_version_lookup_does_not_fail_the_load()
    {
        var lost = new LostCalls(1);
        await using var cluster = await ServingAsync(lost);

        var answer = await Local(cluster)
            .PredictAsync(Version, TestModels.Request(1, 2), GrainCluster.Cancel);

        Assert.Equal(1, answer.Version);
        Assert.Equal(0, lost.Left);
    }

    [Fact]
    public async Task A_load_that_reached_only_dead_silos_says_so_and_is_retried_by_the_next_call()
    {
        var lost = new LostCalls(2);
        await using var cluster = await ServingAsync(lost);

        await Assert.ThrowsAsync<SiloUnavailableException>(async () =>
            await Local(cluster)
                .PredictAsync(Version, TestModels.Request(1, 2), GrainCluster.Cancel)
        );
        // The clock is frozen, so this must succeed without a backoff.
        var answer = await Local(cluster)
            .PredictAsync(Version, TestModels.Request(1, 2), GrainCluster.Cancel);

        Assert.Equal(1, answer.Version);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_warm_up_that_meets_an_outage_is_unavailable_rather_than_a_conflict(
        bool isTimeout
    )
    {
        Exception outage = isTimeout
            ? new TimeoutException("no response")
            : new UnavailableException("cut off") { IsOutage = true };
        await using var cluster = await ServingAsync(new LostCalls(int.MaxValue, outage));
        var warmUp = cluster.Inner.Silos[0].ServiceProvider.GetRequiredService<VersionWarmUp>();

        var error = await Assert.ThrowsAsync<UnavailableException>(() =>
            warmUp.WarmAsync(Version, GrainCluster.Cancel)
        );

        Assert.Contains(outage.Message, error.Message);
        Assert.DoesNotContain("force", error.Message);
    }

    [Fact]
    public async Task A_warm_up_on_a_full_disk_is_unavailable_also_during_the_back_off()
    {
        var full = DiskSpace.Full(new IOException("No space left on device"));
        await using var cluster = await ServingAsync(new LostCalls(int.MaxValue, full));
        var warmUp = cluster.Inner.Silos[0].ServiceProvider.GetRequiredService<VersionWarmUp>();

        for (var call = 0; call < 2; call++)
        {
            var error = await Assert.ThrowsAsync<UnavailableException>(() =>
                warmUp.WarmAsync(Version, GrainCluster.Cancel)
            );
            Assert.Contains("a disk is full", error.Message);
        }
    }

    private static async Task<GrainCluster> ServingAsync(LostCalls lost)
    {
        var cluster = await GrainCluster.StartAsync(services =>
            services.AddSingleton<IOutgoingGrainCallFilter>(lost)
        );
        await cluster
            .Model("churn")
            .RegisterVersionAsync(TestModels.Registration("c1"), GrainCluster.Cancel);
        return cluster;
    }

    private static ILocalPredictor Local(GrainCluster cluster) =>
        cluster.Inner.Silos[0].ServiceProvider.GetRequiredService<ILocalPredictor>();

    /// <summary>The first calls of the model's residency grain find its silo gone.</summary>
    private sealed class LostCalls(int calls, Exception? error = null) : IOutgoingGrainCallFilter
    {
        private int _left = calls;

        public int Left => Math.Max(0, Volatile.Read(ref _left));

        public Task Invoke(IOutgoingGrainCallContext context) =>
            context.Request.GetInterfaceType() == typeof(IModelResidencyGrain)
            && Interlocked.Decrement(ref _left) >= 0
                ? Task.FromException(
                    error ?? new SiloUnavailableException("The target silo became unavailable.")
                )
                : context.Invoke();
    }
}
