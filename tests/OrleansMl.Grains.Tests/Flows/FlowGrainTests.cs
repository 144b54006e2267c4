using System.Reflection;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Events;
using OrleansMl.Core.Flows;
using OrleansMl.Grains.Schedules;
using OrleansMl.Grains.Tests.Datasets;
using OrleansMl.Grains.Tests.Deletion;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Work;
using static OrleansMl.Grains.Tests.Flows.FlowWorld;

namespace OrleansMl.Grains.Tests.Flows;

public sealed class FlowGrainTests
{
    private const string Clock = """
        schedule: { cron: "*/10 * * * *" }
        steps: { count: { do: count, with: { to: 2, pause: 0 } } }
        """;

    private const string Data = """
        triggers: [{ dataset: people }]
        steps: { count: { do: count, with: { to: 2, pause: 0 } } }
        """;

    private static readonly TimeSpan Ten = TimeSpan.FromMinutes(10);

    [Fact]
    public async Task A_run_executes_its_steps_and_an_identical_run_reuses_their_results()
    {
        await using var world = await StartAsync(slots: 1);
        var flow = Flow(world);
        await flow.SetAsync(
            """
            parameters: { most: 3 }
            steps:
              count: { do: count, with: { to: "${parameters.most}", pause: 0 } }
              again: { do: count, with: { to: 2, pause: 0 }, if: count.attempts != 7 }
              never: { do: count, with: { to: 2, pause: 0 }, if: parameters.most > 5 }
              each: { do: count, for_each: [1, 2], with: { to: "${item}", pause: 0 }, after: [count] }
            """,
            "ada",
            expected: null,
            GrainCluster.Cancel
        );

        var firing = await flow.RunAsync("one", null, GrainCluster.Cancel);
        var same = await flow.RunAsync("one", null, GrainCluster.Cancel);
        var done = await world.DriveAsync(firing.Job!, WorkPhase.Succeeded);

        Assert.Equal(firing.Job, same.Job);
        var run = JsonSerializer.Deserialize<FlowRun>(done.Result!, ContractsJson.Options)!;
        Assert.Equal(("by hand", 1L), (run.Cause, run.Revision));
        Assert.Equal(
            [
                ("count", FlowStepPhase.Succeeded),
                ("again", FlowStepPhase.Succeeded),
                ("never", FlowStepPhase.Skipped),
                ("each", FlowStepPhase.Succeeded),
                ("each[0]", FlowStepPhase.Succeeded),
                ("each[1]", FlowStepPhase.Succeeded),
            ],
            run.Steps.Select(step => (step.Name, step.Phase))
        );
        var seen = (await flow.GetAsync(GrainCluster.Cancel))!;
        Assert.Equal((firing.Job, true), (seen.Succeeded, seen.Firings[0].Succeeded));
    }

    [Fact]
    public async Task A_step_that_fails_is_named()
    {
        await using var world = await StartAsync(slots: 1);
        var flow = Flow(world);
        await flow.SetAsync(
            """
            steps:
              good: { do: count, with: { to: 1, pause: 0 } }
              bad: { do: count, with: { to: "${good.missing}" } }
            """,
            "ada",
            expected: null,
            GrainCluster.Cancel
        );

        var firing = await flow.RunAsync("one", null, GrainCluster.Cancel);
        var failed = await world.DriveAsync(firing.Job!, WorkPhase.Failed);

        Assert.StartsWith(
            "step 'bad' failed: 'good.missing': unknown field 'missing'",
            failed.Error
        );
        var seen = (await flow.GetAsync(GrainCluster.Cancel))!.Firings[0];
        Assert.Equal((false, failed.Error), (seen.Succeeded, seen.Error));
    }

    [Fact]
    public async Task Each_time_and_version_starts_exactly_one_run_despite_a_crash_between_any_two_writes()
    {
        await using var world = await StartAsync(slots: 0);
        var faults = world.Cluster.Faults;
        for (var (failAt, struck) = (1, true); struck; failAt++)
        {
            struck = false;
            foreach (var afterTheWrite in new[] { false, true })
            {
                var name = $"f{failAt}{(afterTheWrite ? "b" : "a")}";
                var people = world.Cluster.Dataset(name);
                await people.CommitAsync(TestDatasets.Commit("a"), GrainCluster.Cancel);
                var flow = Flow(world, name);
                await flow.SetAsync(
                    $"triggers: [{{ dataset: {name} }}]\n{Clock}",
                    "ada",
                    expected: null,
                    GrainCluster.Cancel
                );
                world.Cluster.Time.Advance(Ten);
                faults.Arm(failAt, afterTheWrite);
                await GrainCluster.RetryAsync(() =>
                    people.CommitAsync(TestDatasets.Commit("b"), GrainCluster.Cancel)
                );
                await GrainCluster.RetryAsync(() => RemindAsync(flow));
                struck |= faults.Struck;
                faults.Disarm();
                // What waits for the first run's end begins then.
                for (var i = 0; i < 3; i++)
                {
                    foreach (var run in await RunsAsync(world, name))
                        await world.Work(run).CancelAsync(GrainCluster.Cancel);
                    world.Cluster.Time.Advance(TimeSpan.FromMinutes(1));
                    await RemindAsync(flow);
                }

                var begun = (await flow.GetAsync(GrainCluster.Cancel))!
                    .Firings.Where(firing => firing.Outcome is FiringOutcome.Started)
                    .ToList();
                Assert.Equal(
                    [$"data/{name}@2", null],
                    begun.Select(firing => firing.Cause).OrderDescending()
                );
                Assert.Equal(
                    begun.Select(firing => firing.Job).Order(),
                    (await RunsAsync(world, name)).Order()
                );
                await flow.TrashAndPurgeAsync();
                // The next round begins at a time of the schedule, too.
                world.Cluster.Time.Advance(TimeSpan.FromMinutes(7));
            }
        }
    }

    [Fact]
    public async Task Each_event_gets_its_run_in_order_and_one_that_cannot_be_accepted_yet_is_redelivered()
    {
        var groups = DispatchProxy.Create<IConsumerGroups, SeenGroups>();
        var seen = ((SeenGroups)(object)groups).Groups;
        await using var world = await StartAsync(slots: 0, services =>
            services
                .AddSingleton(groups)
                .AddSingleton(DispatchProxy.Create<IEventPublisher, SeenGroups>())
        );
        var flow = Flow(world);
        await flow.SetAsync(
            "steps: { count: { do: count, with: { to: 1, pause: 0 } } }",
            "ada",
            expected: null,
            GrainCluster.Cancel
        );
        // The flow has no topic trigger.
        await TakeAsync("0-1");
        Assert.Empty(await RunsAsync(world));

        await flow.SetAsync(
            "{ triggers: [{ topic: orders }], steps: { count: { do: count, with: { to: \"${event.data.to}\", pause: 0 } } } }",
            "ada",
            expected: null,
            GrainCluster.Cancel
        );
        Assert.Equal(GroupKind.Flow, seen[new GroupId("orders", "flow.f")]);
        await TakeAsync("0-1");
        await TakeAsync("0-1");
        await TakeAsync("0-2");
        await Assert.ThrowsAsync<UnavailableException>(() => TakeAsync("0-3"));

        var first = Assert.Single(await RunsAsync(world));
        Assert.Contains("orders@0-1", (await world.GetAsync(first)).Spec.Document);
        await world.Work(first).CancelAsync(GrainCluster.Cancel);
        await RemindAsync(flow);
        await TakeAsync("0-3");
        Assert.Equal(2, (await RunsAsync(world)).Count);
        await flow.TrashAndPurgeAsync();
        Assert.Empty(seen);

        Task TakeAsync(string place) =>
            flow.TakeAsync(
                "orders",
                $"topic/orders@{place}",
                """{"event":{"data":{"to":2}}}""",
                GrainCluster.Cancel
            );
    }

    [Fact]
    public async Task A_redelivered_event_schedules_the_wake_up_that_a_failure_prevented()
    {
        await using var world = await StartAsync(slots: 0, services =>
            services
                .AddSingleton(DispatchProxy.Create<IConsumerGroups, SeenGroups>())
                .AddSingleton(DispatchProxy.Create<IEventPublisher, SeenGroups>())
        );
        var flow = Flow(world);
        await flow.SetAsync(
            "{ triggers: [{ topic: orders }], steps: { count: { do: count, with: { to: 1, pause: 0 } } } }",
            "ada",
            expected: null,
            GrainCluster.Cancel
        );
        await TakeAsync("0-1");
        world.Cluster.Faults.Arm(1, after: true, only: $"state {flow.GetGrainId()}");
        await Assert.ThrowsAsync<UnavailableException>(() => TakeAsync("0-2"));

        await GrainCluster.RetryAsync(() => TakeAsync("0-2"));

        var silo = world.Cluster.Inner.Silos[0].ServiceProvider;
        Assert.NotNull(
            await silo.GetRequiredService<IReminderTable>()
                .ReadRow(flow.GetGrainId(), "fire", GrainCluster.Cancel)
        );

        async Task<bool> TakeAsync(string place)
        {
            await flow.TakeAsync("orders", $"topic/orders@{place}", "{}", GrainCluster.Cancel);
            return true;
        }
    }

    [Fact]
    public async Task A_run_from_a_step_reuses_earlier_results_and_backfills_run_once_for_each_version()
    {
        await using var world = await StartAsync(slots: 2);
        var people = world.Cluster.Dataset("people");
        for (var i = 0; i < 3; i++)
            await people.CommitAsync(TestDatasets.Commit($"c{i}"), GrainCluster.Cancel);
        var flow = Flow(world);
        await flow.SetAsync(
            """
            steps:
              first: { do: count, with: { to: 1, pause: 0 } }
              second: { do: count, with: { to: 2, pause: 0 }, after: [first] }
              third: { do: count, with: { to: 3, pause: 0 }, after: [second] }
            """,
            "ada",
            expected: null,
            GrainCluster.Cancel
        );
        var whole = await flow.RunAsync("one", null, GrainCluster.Cancel);
        await world.DriveAsync(whole.Job!, WorkPhase.Succeeded);

        var part = await flow.RunAsync("two", """{"from":"second"}""", GrainCluster.Cancel);
        var steps = Read<FlowRun>(await world.DriveAsync(part.Job!, WorkPhase.Succeeded)).Steps;

        Assert.StartsWith($"work/{whole.Job}", steps[0].ExecutionId);
        Assert.StartsWith($"work/{part.Job}", steps[1].ExecutionId);
        Assert.StartsWith($"work/{part.Job}", steps[2].ExecutionId);
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            flow.RunAsync("three", """{"from":"secnd"}""", GrainCluster.Cancel)
        );

        var ask = new FlowBackfill
        {
            Dataset = "people",
            LastVersion = 2,
            Parallel = 2,
        };
        var fill = await flow.BackfillAsync(ask, GrainCluster.Cancel);
        var filled = Read<BackfillState>(await world.DriveAsync(fill, WorkPhase.Succeeded));
        Assert.Equal(fill, await flow.BackfillAsync(ask, GrainCluster.Cancel));
        var causes = new List<string>();
        foreach (var run in filled.Succeeded)
            causes.Add(Read<FlowRun>(await world.GetAsync(run)).Cause);
        Assert.Equal(["data/people@1", "data/people@2"], causes.Order());
    }

    [Fact]
    public async Task Data_that_arrives_while_its_flow_polls_for_it_causes_no_deadlock()
    {
        await using var world = await StartAsync(slots: 0);
        var people = world.Cluster.Dataset("people");
        await people.CommitAsync(TestDatasets.Commit("first"), GrainCluster.Cancel);
        var flow = Flow(world);
        await flow.SetAsync(Data, "ada", expected: null, GrainCluster.Cancel);

        // A deadlock would time out one of the calls.
        for (var i = 0; i < 200; i++)
            await Task.WhenAll(
                people.CommitAsync(TestDatasets.Commit($"c{i}"), GrainCluster.Cancel),
                RemindAsync(flow),
                RemindAsync(flow)
            );
        await RemindAsync(flow);

        var seen = (await flow.GetAsync(GrainCluster.Cancel))!;
        Assert.NotNull(seen.Run);
        Assert.NotNull(seen.Pending);
    }

    [Fact]
    public async Task Blocked_rows_do_not_trigger_a_run_until_they_are_unblocked()
    {
        await using var world = await StartAsync(slots: 0);
        var people = world.Cluster.Dataset("people");
        await people.CommitAsync(TestDatasets.Commit("a"), GrainCluster.Cancel);
        var flow = Flow(world);
        var set = await flow.SetAsync(Data, "ada", expected: null, GrainCluster.Cancel);
        Assert.Equal(["a version of the dataset people after 1"], set.Awaited);

        await people.CommitAsync(
            TestDatasets.Commit("b") with
            {
                Verdict = new DatasetVerdict { Version = 0, IsBlocked = true },
            },
            GrainCluster.Cancel
        );
        await RemindAsync(flow);
        Assert.Empty(await RunsAsync(world));

        await people.JudgeAsync(
            new DatasetVerdict
            {
                Version = 2,
                IsBlocked = false,
                By = "ada",
            },
            GrainCluster.Cancel
        );
        await RemindAsync(flow);
        var run = Assert.Single(await RunsAsync(world));
        Assert.Contains("data/people@2", (await world.GetAsync(run)).Spec.Document);
    }

    [Fact]
    public async Task A_failed_backfill_continues_when_resubmitted_and_a_recreated_flow_has_its_own_runs()
    {
        await using var world = await StartAsync(slots: 1);
        var people = world.Cluster.Dataset("people");
        await people.CommitAsync(TestDatasets.Commit("a"), GrainCluster.Cancel);
        await SetAsync(world, Data);
        world.Files.IsFull = true;
        await FillAsync(WorkPhase.Failed);

        world.Files.IsFull = false;
        await people.CommitAsync(TestDatasets.Commit("b"), GrainCluster.Cancel);
        var first = Read<BackfillState>(await FillAsync(WorkPhase.Succeeded));
        await Flow(world).TrashAndPurgeAsync();
        await SetAsync(world, Data.Replace("to: 2", "to: 3", StringComparison.Ordinal));
        var second = Read<BackfillState>(await FillAsync(WorkPhase.Succeeded));

        Assert.NotEqual(Assert.Single(first.Succeeded), Assert.Single(second.Succeeded));

        async Task<WorkSnapshot> FillAsync(WorkPhase phase) =>
            await world.DriveAsync(
                await Flow(world)
                    .BackfillAsync(
                        new FlowBackfill { Dataset = "people", LastVersion = 1 },
                        GrainCluster.Cancel
                    ),
                phase
            );
    }

    [Fact]
    public async Task A_backfill_leaves_future_times_to_the_schedule()
    {
        await using var world = await StartAsync(slots: 0);
        await SetAsync(world, Clock);
        var now = world.Cluster.Time.GetUtcNow();
        var range = new FlowBackfill { From = now.AddHours(-1), Until = now.AddDays(1) };

        var fill = await Flow(world).BackfillAsync(range, GrainCluster.Cancel);

        var document = JsonSerializer.Deserialize<BackfillDocument>(
            (await world.GetAsync(fill)).Spec.Document,
            ContractsJson.Options
        )!;
        Assert.InRange(document.Causes[^1].Due, now - Ten, world.Cluster.Time.GetUtcNow());
    }

    [Fact]
    public async Task A_backfill_rejects_a_range_that_it_would_ignore()
    {
        await using var world = await StartAsync(slots: 0);
        var people = world.Cluster.Dataset("people");
        await people.CommitAsync(TestDatasets.Commit("a"), GrainCluster.Cancel);
        await SetAsync(world, Clock);
        var times = new FlowBackfill { From = world.Cluster.Time.GetUtcNow().AddHours(-1) };
        FlowBackfill[] mixed = [times with { Dataset = "people" }, times with { LastVersion = 1 }];

        foreach (var backfill in mixed)
            await Assert.ThrowsAsync<InvalidInputException>(() =>
                Flow(world).BackfillAsync(backfill, GrainCluster.Cancel)
            );
    }

    [Fact]
    public async Task Runs_that_became_due_while_the_machine_slept_start_when_it_wakes()
    {
        await using var world = await StartAsync(slots: 0);
        await SetAsync(world, Clock);
        var time = new SleepingTime();
        using var jumps = new ClockJumps(
            world.Cluster.Grains,
            world.Cluster.Catalog,
            time,
            NullLogger<ClockJumps>.Instance
        );
        await jumps.StartAsync(GrainCluster.Cancel);
        world.Cluster.Time.Advance(TimeSpan.FromDays(1));
        var said = (await Flow(world).GetAsync(GrainCluster.Cancel))!.Next[0];

        await time.WakeAsync(slept: TimeSpan.Zero);
        Assert.Empty(await RunsAsync(world));
        await time.WakeAsync(slept: TimeSpan.FromDays(1));

        var firings = (await Flow(world).GetAsync(GrainCluster.Cancel))!.Firings;
        Assert.Equal(
            said,
            Assert.Single(firings, firing => firing.Outcome is FiringOutcome.Started).Due
        );
        await jumps.StopAsync(GrainCluster.Cancel);
    }

    [Fact]
    public async Task A_backfill_takes_over_the_run_that_a_trigger_began_and_is_cancelled_with_its_steps()
    {
        await using var world = await StartAsync(slots: 2);
        var flow = Flow(world);
        await flow.SetAsync(
            "{ triggers: [{ dataset: people }], steps: { long: { do: count, with: { to: 1000, pause: 60 } } } }",
            "ada",
            expected: null,
            GrainCluster.Cancel
        );
        var people = world.Cluster.Dataset("people");
        await people.CommitAsync(TestDatasets.Commit("a"), GrainCluster.Cancel);
        await RemindAsync(flow);
        var run = (await flow.GetAsync(GrainCluster.Cancel))!.Run!;
        await world.DriveAsync(run, seen => seen.Checkpoint is not null);
        await people.CommitAsync(TestDatasets.Commit("b"), GrainCluster.Cancel);
        var fill = await flow.BackfillAsync(
            new FlowBackfill { Dataset = "people", LastVersion = 1 },
            GrainCluster.Cancel
        );
        await world.DriveAsync(fill, WorkPhase.Running);
        await world.DriveAsync($"{run}.long", seen => seen.Progress?.Done > 0);

        await world.Work(fill).CancelAsync(GrainCluster.Cancel);

        await world.DriveAsync(fill, WorkPhase.Cancelled);
        Assert.True((await world.GetAsync(run)).CancelRequested);
        await world.DriveAsync($"{run}.long", WorkPhase.Cancelled);
    }
}
