using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Tests.Training;

public sealed class RunLifecycleTests
{
    private static CancellationToken Cancel => GrainCluster.Cancel;

    [Fact]
    public async Task A_run_is_started_awaited_and_stopped_like_any_task()
    {
        await using var cluster = await GrainCluster.StartAsync();
        await TestRuns.ImportAsync(cluster);
        var run = cluster.Run("r1");
        var submitted = await run.SubmitAsync(TestRuns.Spec(), Cancel);

        // This clock never advances, so a wait that polls would not end.
        var frozen = new FakeTimeProvider();
        var ending = AwaitedWork.WaitForEndAsync(cluster.Grains, submitted, frozen, Cancel);
        await cluster.DriveAsync(cluster.Supervisor().NextAsync());
        cluster.Supervisor().Restart();
        var second = await cluster.DriveAsync(cluster.Supervisor().NextAsync());
        await cluster.Calls.QuietAsync();

        await run.CancelAsync(Cancel);
        await cluster.DriveAsync(cluster.Supervisor().FirstStop);
        Assert.Equal([(second.Run, 2)], cluster.Supervisor().Stopped);
        await run.EndAttemptAsync(TestRuns.End(2, AttemptOutcome.Cancelled), Cancel);

        Assert.Equal(TrainingRunPhase.Cancelled, (await ending)!.Phase);
    }

    [Fact]
    public async Task A_repeated_lease_begins_one_attempt_and_a_new_lease_supersedes_it()
    {
        await using var cluster = await GrainCluster.StartAsync();
        await TestRuns.ImportAsync(cluster);
        var run = cluster.Run("r1");
        await run.SubmitAsync(TestRuns.Spec(), Cancel);

        var first = await run.BeginAttemptAsync("silo/cpu:0", "lease-1", Cancel);
        var repeated = await run.BeginAttemptAsync("silo/cpu:0", "lease-1", Cancel);
        var next = await run.BeginAttemptAsync("silo/cpu:1", "lease-2", Cancel);

        Assert.Equal((1, 1, 2), (first!.Attempt, repeated!.Attempt, next!.Attempt));

        Assert.Equal(AttemptDirective.Stale, await run.ReportAsync(TestRuns.Report(1, 10), Cancel));
    }

    [Fact]
    public async Task A_full_queue_rejects_a_resumed_run()
    {
        await using var cluster = await GrainCluster.StartAsync(services =>
            services.Configure<TrainingPoolOptions>(options => options.QueueLimit = 1)
        );
        await TestRuns.ImportAsync(cluster);
        await cluster.Run("r1").SubmitAsync(TestRuns.Spec(), Cancel);
        await cluster.Run("r1").CancelAsync(Cancel);
        await cluster.Run("r2").SubmitAsync(TestRuns.Spec(), Cancel);

        await Assert.ThrowsAsync<OverloadedException>(() => cluster.Run("r1").ResumeAsync(Cancel));

        Assert.Equal(TrainingRunPhase.Cancelled, (await cluster.Run("r1").GetAsync(Cancel))!.Phase);
        var holds = (await cluster.Dataset("fashion").GetAsync(Cancel))!.Holds;
        Assert.Equal("run/r2", Assert.Single(holds).Holder);
    }
}
