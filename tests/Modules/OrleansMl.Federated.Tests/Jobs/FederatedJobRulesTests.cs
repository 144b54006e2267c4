using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Training;

namespace OrleansMl.Federated.Tests.Jobs;

/// <summary>Tests a job's rules for stopping, participation and changes.</summary>
public sealed class FederatedJobRulesTests
{
    [Fact]
    public async Task A_job_ends_with_a_version_when_its_scores_are_good_enough()
    {
        await using var world = await JobWorld.StartAsync();
        await TestRuns.ImportAsync(world.Cluster);
        world.Work.Accuracy = round => round / 10.0;
        await world.SubmitAsync(JobWorld.Spec("phones", spec => spec with { Evaluation = new()
                    {
                        Dataset = new DatasetVersionId("fashion", 1),
                    }, Stop = new() { Rounds = 100, When = ["accuracy >= 0.3"] }, Promotion = new()
                    {
                        Alias = "champion",
                        When = ["accuracy > 0.2"],
                    } }));

        await world.PlayAsync("phones", rounds: 3);
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.Equal(3, done.Round);
        Assert.Contains("accuracy", done.Error, StringComparison.Ordinal);
        var model = (await world.Cluster.Model("fashion").GetAsync(GrainCluster.Cancel))!;
        Assert.Equal((2, 2), (model.LatestVersion, model.Aliases["champion"]));
    }

    [Fact]
    public async Task A_job_without_a_start_version_begins_with_the_model_that_its_configuration_trains()
    {
        await using var world = await JobWorld.StartAsync();
        await TestRuns.ImportAsync(world.Cluster);
        await world.SubmitAsync(JobWorld.Spec("phones", WithConfiguration));

        var work = await world.Cluster.DriveAsync(world.Cluster.Supervisor().NextAsync());
        await world
            .Cluster.Run("phones-start")
            .CompleteAsync(TestRuns.Result(work), GrainCluster.Cancel);
        await world.PlayAsync("phones", rounds: 2);
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.Equal("churn@1", done.Spec.Model.Start.ToString());
        Assert.Equal("churn@2", done.Version.ToString());
    }

    [Fact]
    public async Task A_change_applies_from_the_next_round_and_immutable_settings_are_rejected()
    {
        await using var world = await JobWorld.StartAsync();
        var spec = JobWorld.Spec("phones");
        await world.SubmitAsync(spec);
        var first = await world.FindRoundAsync("phones");
        var seen = (await world.Job("phones").GetAsync(GrainCluster.Cancel))!.Revision;
        var next = spec with
        {
            Config = "changed",
            Work = spec.Work with { LearningRate = 0.5 },
            Stop = spec.Stop with { Rounds = 3 },
        };

        await Assert.ThrowsAsync<InvalidInputException>(() =>
            ChangeAsync(next with { Strategy = new() { Type = "fedadam" } }, seen)
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            ChangeAsync(next with { Model = spec.Model with { Personal = ["w"] } }, seen)
        );
        var changed = await ChangeAsync(next, seen);
        Assert.Equal(3, changed.Spec.Stop.Rounds);
        await Assert.ThrowsAsync<ConflictException>(() =>
            ChangeAsync(next with { Config = "again" }, seen)
        );
        await world.PlayAsync("phones", rounds: 1);
        var second = await world.FindRoundAsync("phones", after: 1);

        Assert.Equal(0.1, first.Round.Plan.Work!.LearningRate);
        Assert.Equal(0.5, second.Round.Plan.Work!.LearningRate);
        await world.PlayAsync("phones", rounds: 2, after: 1);
        await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Task<FederatedJobSnapshot> ChangeAsync(FederatedSpec to, long revision) =>
            world.Job("phones").ChangeAsync(to, revision, GrainCluster.Cancel);
    }

    [Fact]
    public async Task Sampled_devices_match_the_labels_sit_out_afterward_and_are_the_same_for_the_same_seed()
    {
        await using var world = await JobWorld.StartAsync();
        foreach (var platform in (string[])["android", "web"])
            await world.Devices.RegisterManyAsync(
                [.. Enumerable.Range(0, 20).Select(i => Secret(platform, i))],
                new Dictionary<string, string> { ["platform"] = platform },
                GrainCluster.Cancel
            );
        var cohorts = new List<long[]>();
        foreach (var job in (string[])["one", "two"])
        {
            await world.SubmitAsync(JobWorld.Spec(job, spec => spec with { Seed = 5, Cohort =
                            spec.Cohort with
                            {
                                Labels = new Dictionary<string, IReadOnlyList<string>>
                                {
                                    ["platform"] = ["android", "ios"],
                                },
                                Selection = CohortSelection.Sample,
                                Size = 8,
                                Overprovision = 1,
                                SitOutRounds = 1,
                            } }));
            for (var round = 1; round <= 2; round++)
            {
                var offer = await world.FindRoundAsync(job, after: round - 1);
                var members = DeviceNumbers.Unpack(offer.Members.Span);
                cohorts.Add(members);
                foreach (var device in members)
                    Assert.True((await world.SendAsync(offer.Round, device)).Accepted);
            }
            await world.WaitAsync(job, FederatedJobPhase.Succeeded);
        }

        Assert.All(cohorts, cohort => Assert.Equal(8, cohort.Length));
        Assert.All(cohorts.SelectMany(cohort => cohort), device => Assert.InRange(device, 1, 20));
        Assert.Empty(cohorts[0].Intersect(cohorts[1]));
        Assert.Equal(cohorts[0], cohorts[2]);
        Assert.Equal(cohorts[1], cohorts[3]);
        Assert.Equal(
            2,
            (await world.Devices.FindAsync(cohorts[0][0], GrainCluster.Cancel))!.Rounds
        );
    }

    [Fact]
    public async Task A_round_with_too_few_available_devices_waits_for_more()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(
            JobWorld.Spec("phones", spec =>
                spec with
                {
                    Cohort = spec.Cohort with { Selection = CohortSelection.Sample },
                }
            )
        );
        var waiting = await world.WaitAsync("phones", now => now.Error is not null);
        Assert.Contains("needs 2, and 0 can take part", waiting.Error, StringComparison.Ordinal);
        Assert.Equal((FederatedJobPhase.Running, 0), (waiting.Phase, waiting.Round));

        await world.Devices.RegisterManyAsync(
            [.. Enumerable.Range(0, 5).Select(i => Secret("late", i))],
            new Dictionary<string, string>(),
            GrainCluster.Cancel
        );

        Assert.Equal(1, (await world.FindRoundAsync("phones")).Round.Round);
        Assert.Null((await world.Job("phones").GetAsync(GrainCluster.Cancel))!.Error);
    }

    [Fact]
    public async Task A_buffered_job_counts_updates_from_older_weights_in_the_open_round()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(JobWorld.Spec("phones", spec => spec with { Strategy = new()
                    {
                        Type = "fedbuff",
                        Parameters = new Dictionary<string, double> { ["max_staleness"] = 1 },
                    }, Stop = new() { Rounds = 3 } }));
        var first = await world.FindRoundAsync("phones");
        await world.PlayAsync("phones", rounds: 1);
        var second = await world.FindRoundAsync("phones", after: 1);
        Assert.Equal(1, second.Oldest);

        var late = await world.SendAsync(first.Round, 9);
        Assert.Equal((true, 2), (late.Accepted, late.Round));
        await world.SendAsync(second.Round, 1);
        await world.SendAsync(second.Round, 2);
        var third = await world.FindRoundAsync("phones", after: 2);
        var tooLate = await world.SendAsync(first.Round, 8);

        Assert.Equal(2, third.Oldest);
        Assert.Equal(UpdateRefusals.PlanOutdated, tooLate.Refusal);
    }

    [Fact]
    public async Task A_job_ends_before_the_round_that_would_pass_its_privacy_budget()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(JobWorld.Spec("phones", spec => spec with { Privacy = new()
                    {
                        Epsilon = 12,
                        Delta = 1e-5,
                        Noise = 1,
                    }, Stop = new() { Rounds = 100 } }));
        var rounds = 0;
        while (
            (await world.Job("phones").GetAsync(GrainCluster.Cancel))!.Phase
                is not FederatedJobPhase.Succeeded
        )
        {
            rounds = await world.PlayAsync("phones", 1, after: rounds);
            await world.WaitAsync("phones", now =>
                now.Phase is FederatedJobPhase.Succeeded || now.Round > rounds
            );
        }
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.InRange(rounds, 2, 20);
        Assert.Equal(rounds, Assert.Single(done.Privacy!.Charges).Rounds);
        Assert.InRange(done.Privacy.Epsilon, 6, 12);
        Assert.Contains("budget", done.Error, StringComparison.Ordinal);
        Assert.NotNull(done.Version);
    }

    [Fact]
    public async Task Devices_that_spent_their_budget_in_one_round_are_not_sampled_for_the_next()
    {
        await using var world = await JobWorld.StartAsync();
        await world.Devices.RegisterManyAsync(
            [.. Enumerable.Range(0, 3).Select(i => Secret("phone", i))],
            new Dictionary<string, string>(),
            GrainCluster.Cancel
        );
        // The first attempt to charge the devices fails, so the next round must wait for the retry.
        world.Faults.Arm(1, after: false, only: "ledger counts");
        await world.SubmitAsync(
            JobWorld.Spec("phones", spec =>
                spec with
                {
                    Cohort = spec.Cohort with { Selection = CohortSelection.Sample },
                    // One round costs a device an epsilon of 5.3, and two rounds cost 7.8.
                    Privacy = new()
                    {
                        Epsilon = 100,
                        Delta = 1e-5,
                        Noise = 1,
                        DeviceEpsilon = 6,
                    },
                }
            )
        );

        await world.PlayAsync("phones", rounds: 1);
        var job = await world.WaitAsync("phones", now => now.Round > 1 || now.Error is not null);

        Assert.Equal(1, job.Round);
        Assert.Contains("0 of 3 eligible", job.Error, StringComparison.Ordinal);
        Assert.True(world.Faults.Struck);
        Assert.Equal(0.5, (await world.Devices.FindAsync(1, GrainCluster.Cancel))!.PrivacyRho);
    }

    [Fact]
    public async Task A_round_lists_the_earlier_weights_that_are_still_stored()
    {
        await using var world = await JobWorld.StartAsync(configure: services =>
            services.Configure<FederatedOptions>(options => options.KeepBases = 3)
        );
        await world.SubmitAsync(
            JobWorld.Spec("phones", spec => spec with { Stop = spec.Stop with { Rounds = 9 } })
        );
        List<ArtifactId> bases = [];
        for (var round = 0; round < 5; round++)
        {
            var plan = (await world.FindRoundAsync("phones", after: round)).Round;
            Assert.Equal(bases.TakeLast(2), plan.Earlier);
            bases.Add(plan.Base);
            await world.PlayAsync("phones", rounds: 1, after: round);
        }
    }

    /// <summary>The first weights are trained.</summary>
    internal static FederatedSpec WithConfiguration(FederatedSpec spec) =>
        spec with
        {
            Model = new()
            {
                RegisterAs = "churn",
                Config = """
                    model: churn
                    dataset: fashion@1
                    input_features: [{name: age, type: number}]
                    output_features: [{name: spent, type: number}]
                    """,
            },
        };

    private static ReadOnlyMemory<byte> Secret(string platform, int number) =>
        System
            .Security.Cryptography.SHA256.HashData(
                System.Text.Encoding.UTF8.GetBytes($"{platform} {number}")
            )
            .AsMemory(0, 16);
}
