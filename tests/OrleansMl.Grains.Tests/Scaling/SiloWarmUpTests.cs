using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;
using Orleans.Runtime.Placement;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Serving;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Serving.Residency;

namespace OrleansMl.Grains.Tests.Scaling;

public sealed class SiloWarmUpTests
{
    private static readonly ModelVersionId Busy = new("busy", 1);

    private static CancellationToken Cancel => GrainCluster.Cancel;

    [Fact]
    public async Task A_new_silo_gets_neither_grains_nor_forwarded_requests_until_it_has_loaded_the_versions_in_use()
    {
        // Random placement would put half of the grains on the new silo.
        await using var cluster = await GrainCluster.StartAsync(services =>
            services.AddSingleton<PlacementStrategy, RandomPlacement>()
        );
        await ServeAsync(cluster, "replaced");
        cluster.Time.Advance(TimeSpan.FromHours(1));
        await ServeAsync(cluster, Busy.Name);
        var download = StallDownload(cluster);
        var first = cluster.Inner.Silos[0];

        var added = await cluster.AddSiloAsync();
        await cluster.Engine.Waiting.WaitAsync(Cancel);

        Assert.False(added.Get<WarmSilos>().LocalWarmUp.IsCompleted);
        Assert.Equal([first.SiloAddress], await PlaceAsync(cluster, "early"));
        Assert.Equal([first.SiloAddress], ChooseSilos(first.Get<ServingSilos>()));

        download.SetResult();
        await cluster.WaitUntilWarmAsync();

        Assert.Equal([Busy], added.Get<PredictorSessions>().Warm);
        Assert.Contains(added.SiloAddress, await PlaceAsync(cluster, "late"));
        Assert.Contains(added.SiloAddress, ChooseSilos(first.Get<ServingSilos>()));
    }

    [Fact]
    public async Task A_stalled_download_delays_readiness_only_until_the_timeout()
    {
        await using var cluster = await GrainCluster.StartAsync();
        await ServeAsync(cluster, Busy.Name);
        StallDownload(cluster);
        var added = await cluster.AddSiloAsync();
        await cluster.Engine.Waiting.WaitAsync(Cancel);

        cluster.Time.Advance(new PredictorOptions().WarmUpTimeout);

        await added.Get<WarmSilos>().LocalWarmUp.WaitAsync(Cancel);
        Assert.Empty(added.Get<PredictorSessions>().Warm);
    }

    [Fact]
    public async Task A_version_that_fails_to_load_does_not_delay_readiness()
    {
        await using var cluster = await GrainCluster.StartAsync();
        Assert.True(cluster.Inner.Silos[0].Get<WarmSilos>().LocalWarmUp.IsCompleted);
        await ServeAsync(cluster, Busy.Name);
        cluster.Engine.LoadError = new InvalidInputException("corrupt");

        var added = await cluster.AddSiloAsync();

        await added.Get<WarmSilos>().LocalWarmUp.WaitAsync(Cancel);
        Assert.Contains(
            "corrupt",
            Assert.Single(added.Get<PredictorSessions>().Index()).Reason,
            StringComparison.Ordinal
        );
    }

    private static async Task ServeAsync(GrainCluster cluster, string model)
    {
        await cluster.Model(model).RegisterVersionAsync(TestModels.Registration(model), Cancel);
        await cluster
            .Inner.Silos[0]
            .Get<ILocalPredictor>()
            .PredictAsync(new(model, 1), TestModels.Request(1, 2), Cancel);
    }

    private static TaskCompletionSource StallDownload(GrainCluster cluster)
    {
        var download = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        cluster.Engine.Late[TestModels.Registration(Busy.Name).Onnx] = download.Task;
        return download;
    }

    /// <summary>Activates new grains through every silo, and returns where they were placed.</summary>
    private static async Task<HashSet<SiloAddress?>> PlaceAsync(GrainCluster cluster, string prefix)
    {
        HashSet<SiloAddress?> silos = [];
        foreach (var silo in cluster.Inner.Silos)
        {
            for (var i = 0; i < 20; i++)
            {
                var grain = silo.Get<IGrainFactory>()
                    .GetGrain<IModelGrain>($"{prefix}-{silo.Name}-{i}");
                await grain.GetAsync(Cancel);
                silos.Add(cluster.SiloOf(grain));
            }
        }
        return silos;
    }

    private static HashSet<SiloAddress> ChooseSilos(ServingSilos silos) =>
        [.. Enumerable.Range(1, 40).Select(i => silos.Choose(new("cold", i), null).Address)];
}
