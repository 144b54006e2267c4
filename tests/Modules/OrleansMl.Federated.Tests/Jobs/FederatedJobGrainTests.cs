using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Jobs;

public sealed class FederatedJobGrainTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_job_goes_from_its_submission_through_its_rounds_to_a_version(int silos)
    {
        await using var world = await JobWorld.StartAsync(silos, realWork: true);
        var submitted = await world.SubmitAsync(JobWorld.Spec("phones"));
        Assert.Equal("phones", submitted.Spec.Name);

        await world.PlayAsync("phones", rounds: 2);
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.Equal("fashion@2", done.Version.ToString());
        Assert.Equal((2, 3, null), (done.Round, done.Accepted, done.Error));
        var rounds = await world.Job("phones").GetHistoryAsync(1, 10, GrainCluster.Cancel);
        Assert.Equal([1, 2], rounds.Select(round => round.Round));
        Assert.All(rounds, round =>
            Assert.Equal((RoundPhase.Done, 3), (round.Phase, round.Accepted))
        );
        Assert.Equal([null, "fashion@2"], rounds.Select(round => round.Version?.ToString()));
        var version = (
            await world.Cluster.Model("fashion").GetVersionAsync(2, GrainCluster.Cancel)
        )!;
        Assert.Equal(done.Base, version.Weights);
        Assert.Equal("fashion@1", version.Lineage.Parent.ToString());
        Assert.Equal(Average(rounds: 2), Weights(world, done), (a, b) => Math.Abs(a - b) < 1e-6);
        Assert.Equal(
            "Succeeded",
            world.Cluster.Catalog.Find(CatalogKinds.FederatedJob, "phones")!.Status
        );
    }

    [Fact]
    public async Task The_same_definition_is_the_same_job_and_a_different_one_with_its_name_is_rejected()
    {
        await using var world = await JobWorld.StartAsync();
        var first = await world.SubmitAsync(JobWorld.Spec("phones"));
        var again = await world.SubmitAsync(JobWorld.Spec("phones"));

        Assert.Equal(first.SubmittedAt, again.SubmittedAt);
        await Assert.ThrowsAsync<ConflictException>(() =>
            world.SubmitAsync(JobWorld.Spec("phones", spec => spec with { Config = "other" }))
        );
        await Assert.ThrowsAsync<NotFoundException>(() =>
            world.SubmitAsync(
                JobWorld.Spec("tablets", spec =>
                    spec with
                    {
                        Model = spec.Model with { Start = new("fashion", 9) },
                    }
                )
            )
        );
        Assert.Null(await world.Job("tablets").GetAsync(GrainCluster.Cancel));
    }

    [Fact]
    public async Task A_round_with_too_few_updates_fails_and_leaves_the_weights_as_they_are()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(
            JobWorld.Spec("phones", spec =>
                spec with
                {
                    Cohort = spec.Cohort with { Deadline = TimeSpan.FromMinutes(1) },
                    Stop = spec.Stop with { FailedRounds = 2, FailWithoutDevices = true },
                }
            )
        );
        var first = await world.FindRoundAsync("phones");
        Assert.True((await world.SendAsync(first.Round, 1)).Accepted);

        var second = await world.FindRoundAsync("phones", after: 1);
        Assert.Equal(first.Round.Base, second.Round.Base);
        Assert.Equal(UpdateRefusals.RoundClosed, (await world.SendAsync(first.Round, 2)).Refusal);
        var failed = await world.WaitAsync("phones", FederatedJobPhase.Failed);

        Assert.Equal((2, 2), (failed.Round, failed.FailedRounds));
        Assert.Contains("2 consecutive rounds failed", failed.Error, StringComparison.Ordinal);
        Assert.Contains("0 of the 2 required updates", failed.Error, StringComparison.Ordinal);
        Assert.Equal(first.Round.Base, failed.Base);
        Assert.Empty(world.Work.Asked);
    }

    [Fact]
    public async Task A_round_with_its_quorum_succeeds_when_its_time_is_over()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(
            JobWorld.Spec("phones", spec =>
                spec with
                {
                    Cohort = spec.Cohort with { Deadline = TimeSpan.FromMinutes(1) },
                    Stop = spec.Stop with { Rounds = 1 },
                }
            )
        );
        await world.PlayAsync("phones", rounds: 1, devices: 2);

        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.Equal(2, done.LastRound!.Accepted);
        Assert.True(
            done.LastRound.SealedAt - done.LastRound.OpenedAt >= TimeSpan.FromMinutes(1),
            $"{done.LastRound}"
        );
    }

    [Fact]
    public async Task A_paused_job_ends_its_round_and_opens_the_next_when_it_is_resumed()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(JobWorld.Spec("phones"));
        await world.FindRoundAsync("phones");
        var asked = await world.Job("phones").PauseAsync(GrainCluster.Cancel);
        Assert.Equal((FederatedJobPhase.Running, true), (asked.Phase, asked.PauseRequested));

        await world.PlayAsync("phones", rounds: 1);
        var paused = await world.WaitAsync("phones", FederatedJobPhase.Paused);
        Assert.Equal((1, RoundPhase.Done), (paused.Round, paused.RoundPhase));
        Assert.Equal(
            FederatedJobPhase.Running,
            (await world.Job("phones").ResumeAsync(GrainCluster.Cancel)).Phase
        );
        await world.PlayAsync("phones", rounds: 1, after: 1);

        Assert.Equal(2, (await world.WaitAsync("phones", FederatedJobPhase.Succeeded)).Round);
    }

    [Fact]
    public async Task A_cancelled_job_drops_its_round_and_accepts_no_more_updates()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(JobWorld.Spec("phones"));
        var open = await world.FindRoundAsync("phones");
        Assert.True((await world.SendAsync(open.Round, 1)).Accepted);

        var cancelled = await world.Job("phones").CancelAsync(GrainCluster.Cancel);

        Assert.Equal(FederatedJobPhase.Cancelled, cancelled.Phase);
        Assert.Equal(RoundPhase.Failed, cancelled.LastRound!.Phase);
        Assert.Equal(["phones"], world.Work.Abandoned);
        Assert.Equal(UpdateRefusals.RoundClosed, (await world.SendAsync(open.Round, 2)).Refusal);
        Assert.Equal(
            cancelled.Revision,
            (await world.Job("phones").CancelAsync(GrainCluster.Cancel)).Revision
        );
    }

    [Fact]
    public async Task Versions_are_registered_every_N_rounds_and_after_the_last()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(
            JobWorld.Spec("phones", spec =>
                spec with
                {
                    Model = spec.Model with { RegisterEvery = 2 },
                    Stop = spec.Stop with { Rounds = 5 },
                }
            )
        );

        await world.PlayAsync("phones", rounds: 5);
        await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        var rounds = await world.Job("phones").GetHistoryAsync(1, 10, GrainCluster.Cancel);
        Assert.Equal(
            [null, "fashion@2", null, "fashion@3", "fashion@4"],
            rounds.Select(round => round.Version?.ToString())
        );
    }

    [Fact]
    public async Task A_permanent_aggregation_failure_fails_the_round_and_a_transient_one_is_retried()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(JobWorld.Spec("phones"));
        await world.FindRoundAsync("phones");
        world.Work.FailureOf = round =>
            (round, world.Work.Asked.Count) switch
            {
                (1, 1) => ("the artifact store is unavailable", true),
                (1, _) => ("the weights are not finite", false),
                _ => null,
            };

        await world.PlayAsync("phones", rounds: 3);
        await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.Equal([1, 2, 3], world.Work.Asked.Select(ask => ask.Round.Round).Distinct());
        var first = (await world.Job("phones").GetHistoryAsync(1, 1, GrainCluster.Cancel))[0];
        Assert.Equal((RoundPhase.Failed, "the weights are not finite"), (first.Phase, first.Error));
    }

    [Fact]
    public async Task A_database_outage_extends_the_deadline_of_the_round()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(
            JobWorld.Spec("phones", spec =>
                spec with
                {
                    Cohort = spec.Cohort with { Deadline = TimeSpan.FromMinutes(1) },
                    Stop = spec.Stop with { Rounds = 1 },
                }
            )
        );
        var open = await world.FindRoundAsync("phones");
        Assert.True((await world.SendAsync(open.Round, 1)).Accepted);
        world.Faults.Down = true;
        var until = world.Cluster.Time.GetUtcNow() + TimeSpan.FromMinutes(2);
        while (world.Cluster.Time.GetUtcNow() < until)
        {
            world.Cluster.Time.Advance(TimeSpan.FromSeconds(10));
            // A call that the grain answers after its ticks so far.
            Assert.Equal(
                RoundPhase.Open,
                (await world.Job("phones").GetAsync(GrainCluster.Cancel))!.RoundPhase
            );
        }
        world.Faults.Down = false;

        Assert.True((await world.SendAsync(open.Round, 2)).Accepted);
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.Equal(2, done.LastRound!.Accepted);
        Assert.True(done.LastRound.SealedAt - open.Round.Deadline > TimeSpan.FromMinutes(1));
    }

    private static float[] Weights(JobWorld world, FederatedJobSnapshot job)
    {
        using var folder = new Federated.Rounds.RoundFolder();
        File.WriteAllBytes(folder.File("weights"), world.Files.Bytes(job.Base!.Value));
        return SafetensorsFile.Read(folder.File("weights")).Tensors[0].AsSingles().ToArray();
    }

    /// <summary>Federated averaging of the devices' updates, in plain arithmetic.</summary>
    private static float[] Average(int rounds)
    {
        double[] weights = [1, 2];
        for (var round = 1; round <= rounds; round++)
        for (var i = 0; i < weights.Length; i++)
            weights[i] +=
                Enumerable
                    .Range(1, 3)
                    .Sum(device => device * 10 * JobWorld.Change(device, round, i)) / 60;
        return [.. weights.Select(weight => (float)weight)];
    }
}
