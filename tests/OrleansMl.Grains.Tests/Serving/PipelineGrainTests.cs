using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Grains.Tests.Serving;

public sealed class PipelineGrainTests
{
    private const string Yaml = "{steps: [{name: a, model: churn}], outputs: {y: a.y}}";

    [Fact]
    public async Task A_pipeline_is_a_model_that_any_caller_of_a_predictor_reaches()
    {
        await using var cluster = await GrainCluster.StartAsync();
        await cluster
            .Model("churn")
            .RegisterVersionAsync(TestModels.Registration("c1"), GrainCluster.Cancel);
        await cluster.Model("piped").RegisterVersionAsync(Pipeline("p1"), GrainCluster.Cancel);

        var response = await cluster
            .Grains.GetGrain<IPredictorGrain>("piped@1")
            .PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel);

        Assert.Equal(("piped", 1, "r1"), (response.Model, response.Version, response.Id));
        Assert.Equal(
            TestModels.Request(1, 2).Inputs[0].Data.ToArray(),
            Assert.Single(response.Outputs).Data.ToArray()
        );
        // The model's file alone was loaded: a pipeline has none.
        Assert.Single(cluster.Engine.Loads);
        Assert.True((await cluster.Model("piped").GetAsync(GrainCluster.Cancel))!.IsPipeline);
        var row = Assert.Single(
            await cluster.Catalog.ListAsync(
                new CatalogQuery(CatalogKinds.Model, [CatalogKinds.PipelineStatus]),
                GrainCluster.Cancel
            )
        );
        Assert.Equal("piped", row.Key);
    }

    [Fact]
    public async Task A_name_belongs_to_either_a_pipeline_or_a_model_and_a_stale_save_changes_nothing()
    {
        await using var cluster = await GrainCluster.StartAsync();
        await cluster
            .Model("churn")
            .RegisterVersionAsync(TestModels.Registration("c1"), GrainCluster.Cancel);
        await cluster.Model("piped").RegisterVersionAsync(Pipeline("p1"), GrainCluster.Cancel);

        await Assert.ThrowsAsync<ConflictException>(() =>
            cluster.Model("churn").RegisterVersionAsync(Pipeline("p2"), GrainCluster.Cancel)
        );
        await Assert.ThrowsAsync<ConflictException>(() =>
            cluster
                .Model("piped")
                .RegisterVersionAsync(TestModels.Registration("c2"), GrainCluster.Cancel)
        );
        var outdated = await Assert.ThrowsAsync<ConflictException>(() =>
            cluster
                .Model("piped")
                .RegisterVersionAsync(
                    Pipeline("p3") with
                    {
                        ExpectedLatest = 0,
                    },
                    GrainCluster.Cancel
                )
        );
        var next = await cluster
            .Model("piped")
            .RegisterVersionAsync(Pipeline("p4") with { ExpectedLatest = 1 }, GrainCluster.Cancel);
        // A retry returns the original result, whatever the latest version is.
        var again = await cluster
            .Model("piped")
            .RegisterVersionAsync(Pipeline("p4") with { ExpectedLatest = 1 }, GrainCluster.Cancel);

        Assert.Contains("no versions, but its latest version is 1", outdated.Message);
        Assert.Equal((2, 2), (next.Id.Version, again.Id.Version));
    }

    [Fact]
    public async Task A_pipeline_has_no_cache_and_uses_those_of_its_steps_models()
    {
        await using var cluster = await GrainCluster.StartAsync();
        await cluster
            .Model("churn")
            .RegisterVersionAsync(TestModels.Registration("c1"), GrainCluster.Cancel);
        await cluster.Model("piped").RegisterVersionAsync(Pipeline("p1"), GrainCluster.Cancel);
        Task SetAsync(string model) =>
            cluster
                .Grains.GetGrain<IModelServingGrain>(model)
                .SetAsync(
                    new ServingPolicyChange
                    {
                        CommandId = "s1",
                        Policy = new ServingPolicy { Cache = new CachePolicy() },
                    },
                    GrainCluster.Cancel
                );

        var rejected = await Assert.ThrowsAsync<InvalidInputException>(() => SetAsync("piped"));
        await SetAsync("churn");
        for (var i = 0; i < 2; i++)
            await cluster
                .Grains.GetGrain<IPredictorGrain>("piped@1")
                .PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel);

        Assert.Contains(
            "cache: not supported for pipeline",
            rejected.Message,
            StringComparison.Ordinal
        );
        var statistics = cluster
            .Inner.Silos[0]
            .ServiceProvider.GetRequiredService<ServingCounters>()
            .Of(new ModelVersionId("churn", 1))
            .Read();
        Assert.Equal((1, 1), (statistics.CacheHit.Count, statistics.CacheMiss.Count));
    }

    private static ModelRegistration Pipeline(string command) =>
        TestModels.Registration(command) with
        {
            Pipeline = Yaml,
        };
}
