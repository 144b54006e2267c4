using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Training;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Federated.Tests.Jobs;

/// <summary>Whichever write fails, a job ends with the correct weights and counts each device's round once.</summary>
public sealed class FederatedJobFaultTests
{
    private const string Reference = "reference";

    // Seconds that a reactivated job needs to finish its pending work.
    private const int Settled = 5;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Weights_and_counts_are_the_same_whichever_write_of_the_job_fails(bool after)
    {
        await using var world = await JobWorld.StartAsync();
        // States, rows and references of two rounds and a version.
        await FailEachAsync(world, world.Cluster.Faults, after);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Weights_and_counts_are_the_same_whichever_write_of_an_update_or_round_fails(
        bool after
    )
    {
        await using var world = await JobWorld.StartAsync();
        await FailEachAsync(world, world.Faults, after);
    }

    [Fact]
    public async Task A_job_whose_activation_dies_in_each_phase_continues_where_it_was()
    {
        await using var world = await JobWorld.StartAsync();
        var expected = await RunAsync(world, Reference);
        world.Work.Silent = true;
        await world.SubmitAsync(
            JobWorld.Spec("phones", spec => spec with { Cohort = spec.Cohort with { Size = 2 } })
        );
        await DieAsync(world, FederatedJobPhase.Preparing, null);
        world.Work.Silent = false;
        var first = await world.FindRoundAsync("phones");
        await world.SendAsync(first.Round, 1);
        await DieAsync(world, FederatedJobPhase.Running, RoundPhase.Open);
        world.Work.Silent = true;
        // The new activation counts the one that the old one was told of.
        await world.SendAsync(first.Round, 2);
        await world.WaitAsync("phones", now => now.RoundPhase is RoundPhase.Combining);
        await DieAsync(world, FederatedJobPhase.Running, RoundPhase.Combining);
        world.Work.Silent = false;

        await world.PlayAsync("phones", rounds: 1, devices: 2, after: 1);
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);
        await DieAsync(world, FederatedJobPhase.Succeeded, RoundPhase.Done);

        Assert.Equal(expected, done.Base);
        Assert.Equal(
            2,
            (await world.Job("phones").GetHistoryAsync(1, 10, GrainCluster.Cancel)).Count
        );
    }

    [Fact]
    public async Task A_new_directory_covers_only_the_jobs_that_it_has_heard_from()
    {
        await using var world = await JobWorld.StartAsync();
        await world.Directory.PublishAsync("ended", offer: null, GrainCluster.Cancel);

        var early = await world.Directory.WaitAsync(new() { Silo = "first" }, GrainCluster.Cancel);
        world.Cluster.Time.Advance(TimeSpan.FromMinutes(3));
        var late = await world.Directory.WaitAsync(new() { Silo = "second" }, GrainCluster.Cancel);

        Assert.True(early.Covers("ended"));
        Assert.False(early.Covers("silent"));
        Assert.True(late.Covers("silent"));
    }

    [Fact]
    public async Task A_restarted_directory_relearns_the_open_rounds()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(JobWorld.Spec("phones"));
        var before = await world.FindRoundAsync("phones");

        await world.Cluster.DeactivateAsync(world.Directory);

        var after = await world.FindRoundAsync("phones");
        Assert.Equal(before.Round.OpenedAt, after.Round.OpenedAt);
        await world.PlayAsync("phones", rounds: 2);
        await world.WaitAsync("phones", FederatedJobPhase.Succeeded);
    }

    [Fact]
    public async Task A_job_cancelled_during_its_initial_training_stays_cancelled_if_its_silo_dies_after_cancelling_the_run()
    {
        await using var world = await JobWorld.StartAsync();
        await TestRuns.ImportAsync(world.Cluster);
        await world.SubmitAsync(JobWorld.Spec("phones", FederatedJobRulesTests.WithConfiguration));
        var run = world.Cluster.Run("phones-start");
        await world.UntilAsync(async () => await run.GetAsync(GrainCluster.Cancel) is not null);
        world.Cluster.Faults.Arm(1, after: true, "training-run/phones-start");

        await Assert.ThrowsAnyAsync<Exception>(() =>
            world.Job("phones").CancelAsync(GrainCluster.Cancel)
        );
        await world.Cluster.DeactivateAsync(world.Job("phones"));
        var ended = await world.WaitAsync("phones", now => now.EndedAt is not null);

        Assert.True(world.Cluster.Faults.Struck);
        Assert.Equal((FederatedJobPhase.Cancelled, null), (ended.Phase, ended.Error));
    }

    /// <summary>Runs one job per write concurrently. A different write fails in each, and each is restarted twice.</summary>
    private static async Task FailEachAsync(JobWorld world, FaultPlan faults, bool after)
    {
        // The number of row writes depends on timing; the extra jobs ensure that all are covered.
        const int More = 5;
        await world.Devices.RegisterManyAsync(
            [new byte[] { 1 }, new byte[] { 2 }],
            new Dictionary<string, string>(),
            GrainCluster.Cancel
        );
        faults.Arm(0, after, Reference);
        var expected = await RunAsync(world, Reference);
        var writes = faults.Effects;
        var jobs = Enumerable
            .Range(1, writes + More)
            .ToDictionary(static effect => $"job-{effect:000}");
        faults.ArmEach(jobs, after);

        var weights = await Task.WhenAll(jobs.Keys.Select(job => RunAsync(world, job)));

        var struck = faults.StruckEach();
        Assert.InRange(writes, 10, 100);
        Assert.InRange(struck.Count, writes - More, jobs.Count);
        Assert.Empty(
            jobs.Keys.Where((_, i) => weights[i] != expected)
                .Select(job => $"{job}: {struck.GetValueOrDefault(job)} changed the weights")
        );
        var rounds = 2 * (1 + jobs.Count);
        await world.UntilAsync(async () => await RoundsAsync(1) >= rounds);
        var until = world.Cluster.Time.GetUtcNow().AddSeconds(Settled);
        await world.UntilAsync(() => Task.FromResult(world.Cluster.Time.GetUtcNow() > until));
        Assert.Equal((rounds, rounds), (await RoundsAsync(1), await RoundsAsync(2)));

        async Task<int> RoundsAsync(long device) =>
            (await world.Devices.FindAsync(device, GrainCluster.Cancel))!.Rounds;
    }

    private static async Task DieAsync(
        JobWorld world,
        FederatedJobPhase phase,
        RoundPhase? roundPhase
    )
    {
        await world.Cluster.DeactivateAsync(world.Job("phones"));
        var now = (await world.Job("phones").GetAsync(GrainCluster.Cancel))!;
        Assert.Equal((phase, roundPhase), (now.Phase, now.RoundPhase));
    }

    private static async Task<ArtifactId?> RunAsync(JobWorld world, string job)
    {
        // Retry like a caller whose response was lost.
        await world.SubmitUntilDoneAsync(
            JobWorld.Spec(job, spec => spec with { Cohort = spec.Cohort with { Size = 2 } })
        );
        await world.PlayAsync(job, rounds: 1, devices: 2);
        await world.FindRoundAsync(job, after: 1);
        await world.Cluster.DeactivateAsync(world.Job(job));
        await world.PlayAsync(job, rounds: 1, devices: 2, after: 1);
        var weights = (await world.WaitAsync(job, FederatedJobPhase.Succeeded)).Base;
        await world.Cluster.DeactivateAsync(world.Job(job));
        await world.WaitAsync(job, FederatedJobPhase.Succeeded);
        return weights;
    }
}
