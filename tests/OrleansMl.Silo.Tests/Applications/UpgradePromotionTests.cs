using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Testing;

namespace OrleansMl.Silo.Tests.Applications;

/// <summary>A silo of release 0.7.0 cannot read <c>if: no_regression</c>.</summary>
public sealed class UpgradePromotionTests
{
    private const string Promotion = "{ model: late@1, if: no_regression }";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Retrainings_are_judged_during_an_upgrade_and_by_one_promote_task_after_it()
    {
        var upgrade = new OpenUpgrade();
        var builder = new InProcessTestClusterBuilder(1).AddOrleansMl();
        builder.ConfigureSilo((_, silo) => silo.Services.AddSingleton<IClusterUpgrade>(upgrade));
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        var services = cluster.Silos[0].ServiceProvider;
        var grains = services.GetRequiredService<IGrainFactory>();
        var ml = services.GetRequiredService<OrleansMlContext>();
        await TrainAsync(limit: 250);

        Assert.Equal(TrainingOutcome.Rejected, await TrainAsync(limit: 250, iterations: 8));
        Assert.Equal(TrainingOutcome.Promoted, await TrainAsync(limit: 100));
        Assert.Null((await ReadLastPromotionAsync()).Comparison);
        var task = await Assert.ThrowsAsync<ConflictException>(() =>
            grains
                .GetGrain<IWorkGrain>("early")
                .SubmitAsync(new() { Kind = "promote", Document = Promotion }, Cancel)
        );
        var flow = await Assert.ThrowsAsync<ConflictException>(() =>
            grains
                .GetGrain<IFlowGrain>("early")
                .SetAsync(
                    $"steps: {{ champion: {{ do: promote, with: {Promotion} }} }}",
                    "test",
                    null,
                    Cancel
                )
        );
        Assert.All([task, flow], error => Assert.Contains("oml upgrade finish", error.Message));

        await upgrade.FinishAsync(Cancel);

        Assert.Equal(TrainingOutcome.Promoted, await TrainAsync(limit: 300));
        Assert.NotNull((await ReadLastPromotionAsync()).Comparison);

        async Task<TrainingOutcome> TrainAsync(int limit, int? iterations = null)
        {
            var rows = Enumerable.Range(0, 400).Select(km => new Row(km, km > limit));
            var options = new TrainingOptions<Row> { Iterations = iterations };
            return (await ml.TrainAsync(rows, row => row.Late, "late", options, Cancel)).Outcome;
        }

        async Task<PromotedVersion> ReadLastPromotionAsync()
        {
            var model = await grains.GetGrain<IModelGrain>("late").GetAsync(Cancel);
            var mover = await grains
                .GetGrain<IWorkGrain>(model!.History[0].By["work/".Length..])
                .GetAsync(Cancel);
            return JsonSerializer.Deserialize<PromotedVersion>(
                mover!.Result!,
                ContractsJson.Options
            )!;
        }
    }

    private sealed record Row(int Km, bool Late);
}
