using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Security;
using OrleansMl.Grains.Tests.Serving;

namespace OrleansMl.Grains.Tests.Training;

public sealed class RunRestartTests
{
    private const int Other = DefaultsRevisions.Previous - 1;

    private static CancellationToken Cancel => GrainCluster.Cancel;

    [Theory]
    [InlineData(DefaultsRevisions.Current, null)]
    [InlineData(DefaultsRevisions.Previous, null)]
    [InlineData(Other, "events")]
    public async Task A_run_with_known_defaults_and_any_online_run_resume_from_their_checkpoints(
        int revision,
        string? topic
    )
    {
        await using var cluster = await GrainCluster.StartAsync();
        var run = await InterruptAsync(cluster, TestRuns.Spec() with { Topic = topic }, revision);

        var work = (await run.BeginAttemptAsync("silo/cpu:0", "lease-2", Cancel))!;

        Assert.Equal((10, revision), (work.ResumeFrom!.Step, work.Spec.DefaultsRevision));
        Assert.Empty((await run.GetAsync(Cancel))!.Notes);
    }

    [Theory]
    [InlineData(false, DefaultsRevisions.Current)]
    [InlineData(true, DefaultsRevisions.Previous)]
    public async Task A_run_with_other_defaults_starts_again_once_and_says_so(
        bool isUpgrading,
        int revision
    )
    {
        await using var cluster = await GrainCluster.StartAsync(services =>
            services.AddSingleton<IClusterUpgrade>(new FixedUpgrade(isUpgrading))
        );
        var inferredThen = new DataRequirement
        {
            Inputs = [new() { Input = "old", Column = "old" }],
        };
        var run = await InterruptAsync(
            cluster,
            TestRuns.Spec() with
            {
                Data = inferredThen,
            },
            Other
        );

        var restarted = (await run.BeginAttemptAsync("silo/cpu:0", "lease-2", Cancel))!;
        await run.ReportCheckpointAsync(2, TestRuns.Checkpoint("again", 5), Cancel);
        var resumed = (await run.BeginAttemptAsync("silo/cpu:0", "lease-3", Cancel))!;
        await run.CompleteAsync(TestRuns.Result(resumed), Cancel);

        Assert.Null(restarted.ResumeFrom);
        Assert.Equal(revision, restarted.Spec.DefaultsRevision);
        Assert.Equal(5, resumed.ResumeFrom!.Step);
        var done = (await run.GetAsync(Cancel))!;
        Assert.Contains("from the beginning", Assert.Single(done.Notes), StringComparison.Ordinal);
        var version = (await cluster.Model("churn").GetVersionAsync(1, Cancel))!;
        Assert.Equal(
            TestModels.Signature.Inputs.Select(input => input.Name),
            version.Lineage.Data!.Inputs.Select(input => input.Input)
        );
    }

    [Fact]
    public async Task During_an_upgrade_a_search_gets_no_key_that_older_silos_cannot_read()
    {
        await using var cluster = await GrainCluster.StartAsync(services =>
            services.AddSingleton<IClusterUpgrade>(new FixedUpgrade(isOpen: true))
        );
        var search = new WorkSpec
        {
            Kind = "search",
            Document = "dataset: d\ntargets: [y]\noutcomes: { known_at: seen }",
        };

        await Assert.ThrowsAsync<ConflictException>(() =>
            cluster.Grains.GetGrain<IWorkGrain>("s").SubmitAsync(search, Cancel)
        );
    }

    [Fact]
    public void A_silo_of_the_previous_release_finds_the_flags_of_its_newest_defaults()
    {
        const int Revision = DefaultsRevisions.Current;
        var spec = TestRuns.Spec();
        var search = new SearchState
        {
            Dataset = spec.Dataset,
            Model = "m",
            Metrics = [],
            Folds = 1,
            Parallel = 1,
            DefaultsRevision = Revision,
        };
        using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var messages = services.GetRequiredService<Serializer>();
        var lineage = new ModelLineage { DefaultsRevision = Revision };
        string[] flags = ["dataDecides", "usesRevisedDefaults", "usesTextVocabulary"];

        AssertSet(spec, flags);
        AssertSet(lineage, flags);
        AssertSet(search, "isAnytime", "usesTextVocabulary");

        // Without a revision, the flags have the values that were in the message.
        AssertSet(Send(spec) with { DefaultsRevision = 0 }, flags);
        AssertSet(Send(lineage) with { DefaultsRevision = 0 }, flags);

        T Send<T>(T value) => messages.Deserialize<T>(messages.SerializeToArray(value))!;

        static void AssertSet(object value, params string[] names)
        {
            var json = JsonSerializer.SerializeToNode(value, ContractsJson.Options)!;
            Assert.All(names, name => Assert.True((bool?)json[name], name));
        }
    }

    private static async Task<ITrainingRunGrain> InterruptAsync(
        GrainCluster cluster,
        TrainingRunSpec spec,
        int revision
    )
    {
        await TestRuns.ImportAsync(cluster);
        var run = cluster.Run("r1");
        await run.SubmitAsync(spec, Cancel);
        await run.BeginAttemptAsync("silo/cpu:0", "lease-1", Cancel);
        await run.ReportCheckpointAsync(1, TestRuns.Checkpoint("r1", 10), Cancel);

        await cluster.DeactivateAsync(run);
        cluster.Storage.Rewrite($"{run.GetGrainId()}", json =>
        {
            var state = JsonNode.Parse(json)!;
            state["spec"]!["defaultsRevision"] = revision;
            return state.ToJsonString();
        });
        return run;
    }
}
