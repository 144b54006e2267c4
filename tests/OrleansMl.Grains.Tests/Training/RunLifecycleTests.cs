using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Work;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.PreviousRelease;
using OrleansMl.Testing.Operations;

namespace OrleansMl.Grains.Tests.Training;

public sealed class RunLifecycleTests
{
    private static CancellationToken Cancel => GrainCluster.Cancel;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_run_is_started_awaited_and_stopped_through_the_common_interfaces_only_after_the_upgrade(
        bool isUpgradeOpen
    )
    {
        var upgrade = new MemoryUpgrade(isUpgradeOpen);
        var called = new CalledInterfaces();
        await using var cluster = await GrainCluster.StartAsync(services =>
            services
                .AddSingleton<IClusterUpgrade>(upgrade)
                .AddSingleton<IIncomingGrainCallFilter>(called)
        );
        await TestRuns.ImportAsync(cluster);
        var run = cluster.Run("r1");
        var submitted = await run.SubmitAsync(TestRuns.Spec(), Cancel);

        // This clock never advances, so a wait that polls would not end.
        var frozen = new FakeTimeProvider();
        var ending = AwaitedWork.WaitForEndAsync(
            cluster.Grains,
            submitted,
            upgrade,
            frozen,
            Cancel
        );
        await cluster.DriveAsync(cluster.Supervisor().NextAsync());
        cluster.Supervisor().Restart();
        var second = await cluster.DriveAsync(cluster.Supervisor().NextAsync());
        await cluster.Calls.QuietAsync();

        await run.CancelAsync(Cancel);
        await cluster.DriveAsync(cluster.Supervisor().FirstStop);
        Assert.Equal([(second.Run, 2)], cluster.Supervisor().Stopped);
        await run.EndAttemptAsync(TestRuns.End(2, AttemptOutcome.Cancelled), Cancel);

        Assert.Equal(TrainingRunPhase.Cancelled, (await ending)!.Phase);
        // A run or a silo of release 0.2.0 would fail each of these calls.
        Type[] common = [typeof(IWorkItem), typeof(ISiloWorkGrain), typeof(IWaitableRun)];
        Assert.Equal(isUpgradeOpen ? [] : common, common.Where(called.Types.Contains));
    }

    [Fact]
    public async Task A_run_serves_the_calls_of_a_pool_of_the_previous_release()
    {
        await using var cluster = await GrainCluster.StartAsync();
        await TestRuns.ImportAsync(cluster);
        var run = cluster.Run("r1");
        await run.SubmitAsync(TestRuns.Spec() with { Priority = 7, SubmittedBy = "ada" }, Cancel);

        var first = await run.BeginAttemptAsync("old/cpu:0", "lease-1", Cancel);
        var repeated = await run.BeginAttemptAsync("old/cpu:0", "lease-1", Cancel);
        var next = await run.BeginAttemptAsync("old/cpu:1", "lease-2", Cancel);
        var status = await cluster.Grains.GetGrain<ITrainingRunRepair>("r1").RepairAsync(Cancel);

        Assert.Equal((1, 1, 2), (first!.Attempt, repeated!.Attempt, next!.Attempt));
        Assert.Equal(
            (TrainingRunPhase.Running, 2, 7, "ada"),
            (status!.Phase, status.Attempt, status.Priority, status.Owner)
        );
        Assert.Equal(AttemptDirective.Stale, await run.ReportAsync(TestRuns.Report(1, 10), Cancel));
        Assert.Null(await cluster.Grains.GetGrain<ITrainingRunRepair>("none").RepairAsync(Cancel));
    }

    [Fact]
    public async Task The_two_queues_and_lease_lists_of_the_previous_release_become_one()
    {
        const string Stored = """
            {"lastTicket":4,"lastLease":2,
             "queue":[{"ticket":3,"run":"waiting","accelerator":"cuda"}],
             "leases":[{"leaseId":"lease-1","ticket":1,"slot":"s/cpu:0","silo":"s","attempt":1,"run":"running","accelerator":"cpu"}],
             "workQueue":[{"ticket":4,"run":"work/waiting","accelerator":"import"}],
             "workLeases":[{"leaseId":"lease-2","ticket":2,"slot":"s/import:0","silo":"s","attempt":1,"run":"work/running","accelerator":"import"}]}
            """;
        await using var cluster = await GrainCluster.StartAsync();
        var pool = cluster.Pool.GetGrainId().ToString();
        await EnqueueAsync("first");
        await cluster.DeactivateAsync(cluster.Pool);
        cluster.Storage.Rewrite(pool, _ => Stored);

        await EnqueueAsync("new");

        JsonNode written = null!;
        cluster.Storage.Rewrite(pool, json => (written = JsonNode.Parse(json)!).ToJsonString());
        Assert.Equal(["training-run/waiting", "work/waiting", "training-run/new"], Keys("queue"));
        Assert.Equal(["training-run/running", "work/running"], Keys("leases"));
        Assert.Empty(Keys("workQueue").Concat(Keys("workLeases")));
        Assert.Equal(
            ["waiting", "new"],
            (await cluster.Pool.GetAsync(Cancel)).Queue.Select(run => run.Value)
        );

        Task EnqueueAsync(string run) =>
            cluster.Pool.EnqueueAsync(
                new TrainingRunId(run),
                "cpu",
                new Dictionary<string, string>(),
                Cancel
            );

        IEnumerable<string> Keys(string list) =>
            written[list]!.AsArray().Select(entry => (string)entry!["run"]!);
    }

    [Fact]
    public async Task A_full_queue_rejects_a_resumed_run_and_a_run_of_the_previous_release()
    {
        await using var cluster = await GrainCluster.StartAsync(services =>
            services.Configure<TrainingPoolOptions>(options => options.QueueLimit = 1)
        );
        await TestRuns.ImportAsync(cluster);
        await cluster.Run("r1").SubmitAsync(TestRuns.Spec(), Cancel);
        await cluster.Run("r1").CancelAsync(Cancel);
        await cluster.Run("r2").SubmitAsync(TestRuns.Spec(), Cancel);
        var old = new PooledWork
        {
            Work = WorkKey.Of(new TrainingRunId("old")),
            Accelerator = "cpu",
        };

        await Assert.ThrowsAsync<OverloadedException>(() => cluster.Run("r1").ResumeAsync(Cancel));
        await Assert.ThrowsAsync<OverloadedException>(() =>
            cluster
                .Grains.GetGrain<IWorkPool>(ITrainingPoolGrain.Key)
                .EnqueueAsync(old, null, Cancel)
        );

        Assert.Equal(TrainingRunPhase.Cancelled, (await cluster.Run("r1").GetAsync(Cancel))!.Phase);
        var holds = (await cluster.Dataset("fashion").GetAsync(Cancel))!.Holds;
        Assert.Equal("run/r2", Assert.Single(holds).Holder);
    }

    private sealed class CalledInterfaces : IIncomingGrainCallFilter
    {
        public ConcurrentBag<Type> Types { get; } = [];

        public Task Invoke(IIncomingGrainCallContext context)
        {
            Types.Add(context.Request.GetInterfaceType());
            return context.Invoke();
        }
    }
}
