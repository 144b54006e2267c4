using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Training;

namespace OrleansMl.Federated.Tests.Jobs;

/// <summary>Jobs whose devices are offline, and jobs that ended prematurely.</summary>
public sealed class JobResumeTests
{
    // Measured on the fake clock, which advances while updates are in flight.
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(5);

    [Fact]
    public async Task A_job_whose_devices_are_offline_waits_and_continues_when_they_return()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(Spec(static stop => stop));
        await world.FindRoundAsync("phones");

        await PassAsync(world, 5 * Deadline);
        var waiting = (await world.Job("phones").GetAsync(GrainCluster.Cancel))!;
        await PassAsync(world, 5 * Deadline);
        var later = (await world.Job("phones").GetAsync(GrainCluster.Cancel))!;

        Assert.Equal((FederatedJobPhase.Running, 1), (waiting.Phase, waiting.Round));
        Assert.StartsWith("The job cannot continue with the enrolled devices:", later.Error);
        // It costs nothing: not even a write.
        Assert.Equal(waiting.Revision, later.Revision);
        await world.PlayAsync("phones", rounds: 2);
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);
        Assert.Null(done.Error);
    }

    [Fact]
    public async Task A_job_whose_sampled_devices_are_offline_keeps_sampling_others()
    {
        await using var world = await JobWorld.StartAsync();
        await world.Devices.RegisterManyAsync(
            [.. Enumerable.Range(1, 3).Select(i => (ReadOnlyMemory<byte>)new[] { (byte)i })],
            new Dictionary<string, string>(),
            GrainCluster.Cancel
        );
        var spec = Spec(static stop => stop with { Rounds = 1, FailedRounds = 2 });
        await world.SubmitAsync(
            spec with
            {
                Cohort = spec.Cohort with { Selection = CohortSelection.Sample, Size = 2 },
            }
        );

        // Without FailWithoutDevices, these rounds do not count towards the limit.
        var waiting = await world.WaitAsync("phones", now => now.Round >= 13);

        Assert.Equal((FederatedJobPhase.Running, 0), (waiting.Phase, waiting.FailedRounds));
        Assert.Contains("too few devices", waiting.Error, StringComparison.Ordinal);
        var next = await world.FindRoundAsync("phones", after: waiting.Round);
        foreach (var device in DeviceNumbers.Unpack(next.Members.Span))
            await world.SendAsync(next.Round, device);
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);
        Assert.Null(done.Error);
    }

    [Fact]
    public async Task Poisson_cohorts_below_the_quorum_are_counted()
    {
        await using var world = await JobWorld.StartAsync();
        await world.Devices.RegisterManyAsync(
            [.. Enumerable.Range(1, 3).Select(i => (ReadOnlyMemory<byte>)new[] { (byte)i })],
            new Dictionary<string, string>(),
            GrainCluster.Cancel
        );
        var spec = JobWorld.Spec("phones");
        await world.SubmitAsync(
            spec with
            {
                Cohort = spec.Cohort with
                {
                    Selection = CohortSelection.Poisson,
                    Rate = 1e-6,
                    Overprovision = 1,
                },
            }
        );

        var waiting = await world.WaitAsync("phones", now => now.Error is not null);

        Assert.True(waiting.ResampledCohorts > 0);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_job_that_ended_early_registers_its_last_weights_and_continues_from_them(
        bool cancelled
    )
    {
        await using var world = await JobWorld.StartAsync();
        await TestRuns.ImportAsync(world.Cluster);
        var spec = Spec(static stop => stop with { FailedRounds = 1, FailWithoutDevices = true });
        await world.SubmitAsync(
            spec with
            {
                // In a cold process, the first updates can take many minutes of the fake clock.
                Cohort = spec.Cohort with
                {
                    Deadline = TimeSpan.FromHours(1),
                },
                Evaluation = new() { Dataset = new DatasetVersionId("fashion", 1) },
                Promotion = new PromotionSpec { Alias = "champion", When = ["accuracy > 0"] },
            }
        );
        await world.PlayAsync("phones", rounds: 1);
        var second = await world.FindRoundAsync("phones", after: 1);
        if (cancelled)
            await world.Job("phones").CancelAsync(GrainCluster.Cancel);
        FederatedJobSnapshot ended = null!;
        await world.UntilAsync(async () =>
            (ended = (await world.Job("phones").GetAsync(GrainCluster.Cancel))!).Version is not null
        );

        Assert.Equal(
            cancelled ? FederatedJobPhase.Cancelled : FederatedJobPhase.Failed,
            ended.Phase
        );
        Assert.Equal(second.Round.Base, ended.Base);
        var model = (await world.Cluster.Model("fashion").GetAsync(GrainCluster.Cancel))!;
        Assert.Equal(ended.Version!.Value.Version, model.LatestVersion);
        Assert.NotEqual(model.LatestVersion, model.Aliases.GetValueOrDefault("champion"));
        await Assert.ThrowsAsync<ConflictException>(() =>
            world.Job("phones").PauseAsync(GrainCluster.Cancel)
        );

        await world.Job("phones").ResumeAsync(GrainCluster.Cancel);
        await world.Job("phones").ResumeAsync(GrainCluster.Cancel);
        var third = await world.FindRoundAsync("phones", after: 2);
        Assert.Equal((3, second.Round.Base), (third.Round.Round, third.Round.Base));
        await world.PlayAsync("phones", rounds: 1, after: 2);
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.Equal(ended.Version.Value.Version + 1, done.Version!.Value.Version);
        // The strategy continues with the state that the first round left.
        Assert.Equal(
            ScriptedWork.Artifact($"state {second.Round.Base}"),
            world.Work.Asked.First(ask => ask.Round.Round == 3).ServerState
        );
        await Assert.ThrowsAsync<ConflictException>(() =>
            world.Job("phones").ResumeAsync(GrainCluster.Cancel)
        );
    }

    private static FederatedSpec Spec(Func<StoppingSpec, StoppingSpec> stop) =>
        JobWorld.Spec("phones", spec =>
            spec with
            {
                Cohort = spec.Cohort with { Deadline = Deadline },
                Stop = stop(spec.Stop),
            }
        );

    private static Task PassAsync(JobWorld world, TimeSpan time)
    {
        var until = world.Cluster.Time.GetUtcNow() + time;
        return world.UntilAsync(() => Task.FromResult(world.Cluster.Time.GetUtcNow() >= until));
    }
}
