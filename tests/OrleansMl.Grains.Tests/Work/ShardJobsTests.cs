using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Grains.Tests.Work;

public sealed class ShardJobsTests
{
    private static readonly TestSilo[] Two =
    [
        new("gateway,serve,train", ["cpu:0"]),
        new("train", ["cpu:0"]),
    ];

    private readonly SquareWork.Log _log = new();

    [Fact]
    public async Task A_helper_that_stops_responding_costs_only_its_unfinished_shard()
    {
        await using var world = await StartAsync();
        var hanging = new TaskCompletionSource<int>();
        _log.Before = async (number, isHelper, stop) =>
        {
            if (!isHelper)
                await hanging.Task.WaitAsync(stop);
            else if (_log.Finished.Count == 5 && hanging.TrySetResult(number))
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
        };

        var squares = await RunAsync(world, "job", "{ from: 1, count: 20 }");

        Assert.Equal(Enumerable.Range(1, 20).Select(n => n * n), squares);
        Assert.Equal(Enumerable.Range(1, 20), _log.Finished.Select(shard => shard.Number).Order());
        Assert.Equal(5, _log.Finished.Count(shard => shard.IsHelper));
        Assert.Contains((await hanging.Task, false), _log.Finished);
        Assert.Empty(await world.Cluster.References.ListAsync("shards/", GrainCluster.Cancel));
    }

    [Fact]
    public async Task Canceling_a_job_stops_its_helper()
    {
        await using var world = await StartAsync();
        var helping = new TaskCompletionSource<CancellationToken>();
        _log.Before = (_, isHelper, stop) =>
        {
            if (isHelper)
                helping.TrySetResult(stop);
            return Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
        };
        await SubmitAsync(world, "job", "{ from: 1, count: 20 }");
        var helperStop = await world.Cluster.DriveAsync(helping.Task);

        await world.Work("job").CancelAsync(GrainCluster.Cancel);

        await world.DriveAsync("job", WorkPhase.Cancelled);
        var stopped = new TaskCompletionSource<bool>();
        await using var registration = helperStop.Register(() => stopped.SetResult(true));
        Assert.True(await world.Cluster.DriveAsync(stopped.Task));
        Assert.Empty(_log.Finished);
    }

    [Fact]
    public async Task A_shard_that_fails_on_a_helper_fails_the_job_and_resuming_computes_only_the_rest()
    {
        await using var world = await StartAsync();
        var rejected = new TaskCompletionSource();
        _log.Before = async (number, isHelper, stop) =>
        {
            if (number == 7)
            {
                rejected.TrySetResult();
                throw new InvalidInputException("7 is unlucky.");
            }
            if (!isHelper)
                await rejected.Task.WaitAsync(stop);
        };
        await SubmitAsync(world, "job", "{ from: 1, count: 12 }");
        var failed = await world.DriveAsync("job", WorkPhase.Failed);
        _log.Before = (_, _, _) => Task.CompletedTask;

        await world.Work("job").ResumeAsync(GrainCluster.Cancel);
        var done = await world.DriveAsync("job", WorkPhase.Succeeded);

        Assert.Equal("7 is unlucky.", failed.Error);
        Assert.Equal(
            Enumerable.Range(1, 12).Select(n => n * n),
            JsonSerializer.Deserialize<int[]>(done.Result!)
        );
        Assert.Equal(
            Enumerable.Range(1, 6),
            _log.Finished.Select(shard => shard.Number).Where(n => n < 7).Order()
        );
    }

    [Fact]
    public async Task A_later_job_computes_only_new_and_lost_shards_on_its_own_silo_and_drops_unused_results()
    {
        await using var world = await StartAsync();
        await RunAsync(world, "first", "{ from: 1, count: 20, holder: dataset/d }");
        var lost = world.Files.Known.Single(file => world.Files.Text(file) == """{"value":100}""");
        await world.Files.DeleteAsync(lost, GrainCluster.Cancel);
        _log.Finished.Clear();

        var squares = await RunAsync(world, "second", "{ from: 3, count: 20, holder: dataset/d }");

        Assert.Equal(Enumerable.Range(3, 20).Select(n => n * n), squares);
        Assert.Equal([(10, false), (21, false), (22, false)], _log.Finished.Order());
        Assert.Equal(
            20,
            (
                await world.Cluster.References.ListAsync("shards/dataset/d/", GrainCluster.Cancel)
            ).Count
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_silo_computes_its_next_shards_while_a_result_is_being_stored(bool onHelper)
    {
        await using var world = await StartAsync();
        var third = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        world.Files.Patience = () => third.Task;
        _log.Before = async (_, isHelper, stop) =>
        {
            if (isHelper != onHelper)
                await third.Task.WaitAsync(stop);
            else if (_log.Finished.Count == 2)
                third.TrySetResult();
        };

        var squares = await RunAsync(world, "job", "{ from: 1, count: 20 }");

        Assert.Equal(Enumerable.Range(1, 20).Select(n => n * n), squares);
    }

    [Fact]
    public async Task A_silo_that_serves_predictions_leaves_half_its_cores_to_them()
    {
        var time = new FakeTimeProvider();
        var lanes = new ShardLanes(time) { Count = 4 };

        lanes.NotePrediction();
        Assert.Equal(2, await CountStartedAsync());
        time.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(4, await CountStartedAsync());

        async Task<int> CountStartedAsync()
        {
            var gate = new TaskCompletionSource<int>();
            var started = 0;
            var shards = Enumerable
                .Range(0, 6)
                .Select(_ => lanes.RunAsync(Start, GrainCluster.Cancel))
                .ToList();
            gate.SetResult(started);
            return (await Task.WhenAll(shards))[0];

            Task<int> Start()
            {
                Interlocked.Increment(ref started);
                return gate.Task;
            }
        }
    }

    [Fact]
    public void The_time_left_ignores_the_shards_that_were_cached()
    {
        var time = new FakeTimeProvider();
        var left = new TimeLeft(time);
        var cached = new WorkProgress
        {
            Done = 900,
            Total = 1_000,
            Unit = "rows",
        };

        Assert.Null(left.AddTo(cached).SecondsLeft);
        time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(
            "920 of 1,000 rows (92%), about 4 min left",
            ProgressText.Of(left.AddTo(cached with { Done = 920 }))
        );
    }

    private static Task<WorkSnapshot> SubmitAsync(WorkWorld world, string id, string document) =>
        world
            .Work(id)
            .SubmitAsync(
                new WorkSpec { Kind = "square", Document = document },
                GrainCluster.Cancel
            );

    private static async Task<int[]> RunAsync(WorkWorld world, string id, string document)
    {
        await SubmitAsync(world, id, document);
        return JsonSerializer.Deserialize<int[]>(
            (await world.DriveAsync(id, WorkPhase.Succeeded)).Result!
        )!;
    }

    private Task<WorkWorld> StartAsync() =>
        WorkWorld.StartAsync(services => SquareWork.Register(services, _log), Two);
}
