using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Work;
using OrleansMl.Testing;

namespace OrleansMl.Silo.Tests.Applications;

public sealed class DefaultPromotionTests
{
    private const string Config =
        "model: late, dataset: late, input_features: all, output_features: [{ name: Late, type: binary }], start_from: late@1";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Without_a_condition_only_a_judged_update_need_not_be_better()
    {
        await using var cluster = new InProcessTestClusterBuilder(1).AddOrleansMl().Build();
        await cluster.DeployAsync(Cancel);
        var services = cluster.Silos[0].ServiceProvider;
        var grains = services.GetRequiredService<IGrainFactory>();
        var rows = Enumerable.Range(0, 400).Select(km => new Row(km, km > 250));
        await services
            .GetRequiredService<OrleansMlContext>()
            .TrainAsync(rows, row => row.Late, "late", null, Cancel);
        var model = grains.GetGrain<IModelGrain>("late");
        var first = (await model.GetVersionAsync(1, Cancel))!;
        await model.MoveAliasAsync(
            new()
            {
                CommandId = "pin",
                Alias = "champion",
                Version = 1,
            },
            Cancel
        );

        Assert.False(await PromoteCopyAsync("unjudged", "new", null));
        Assert.False(await PromoteCopyAsync("retrained", "all", new() { Rows = 0 }));
        Assert.True(await PromoteCopyAsync("update", "new", new() { Rows = 0 }));

        async Task<bool> PromoteCopyAsync(string id, string scope, JudgedFit? judged)
        {
            var registration = new ModelRegistration
            {
                CommandId = id,
                Onnx = first.Onnx,
                Signature = first.Signature,
                Lineage = first.Lineage with { Config = $"{{ {Config}, rows: {scope} }}" },
                Evaluations = first.Evaluations,
                Judged = judged,
                PromotionRules = ["accuracy > 1"],
            };
            var copy = await model.RegisterVersionAsync(registration, Cancel);

            var grain = grains.GetGrain<IWorkGrain>($"promote-{id}");
            var task = await grain.SubmitAsync(
                new() { Kind = "promote", Document = $"model: {copy.Id}" },
                Cancel
            );
            while (task.EndedAt is null)
                task = (await grain.WaitAsync(task.Revision, Cancel))!;
            Assert.True(task.Result is not null, task.Error);
            var result = JsonSerializer.Deserialize<PromotedVersion>(
                task.Result,
                ContractsJson.Options
            )!;
            Assert.Equal(first.Id, result.Comparison?.Against);
            return result.IsPromoted;
        }
    }

    private sealed record Row(int Km, bool Late);
}
