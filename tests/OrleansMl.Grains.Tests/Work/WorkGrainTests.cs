using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Tests.Work;

public sealed class WorkGrainTests
{
    private static readonly TestSilo[] Two =
    [
        new("gateway,serve,train", ["cpu:0"]),
        new("train", ["cpu:0"]),
    ];

    [Fact]
    public async Task A_task_completes_and_its_result_and_file_are_kept_and_then_released()
    {
        await using var world = await WorkWorld.StartAsync();

        var submitted = await world.SubmitAsync("w");
        var done = await world.DriveAsync("w", WorkPhase.Succeeded);

        Assert.Equal((WorkPhase.Queued, 0), (submitted.Phase, submitted.Attempt));
        Assert.Equal([1, 1, 1], WorkWorld.Counted(done));
        Assert.Equal(
            (3L, 3L, "numbers"),
            (done.Progress!.Done, done.Progress.Total, done.Progress.Unit)
        );
        Assert.Equal(AttemptOutcome.Succeeded, Assert.Single(done.Attempts).Outcome);
        var file = Assert.Single(done.Files);
        Assert.Equal("Counted to 3.\n", Encoding.UTF8.GetString(world.Files.Bytes(file.Artifact)));

        await RemindAsync(world, "w");
        Assert.Empty(await UnreferencedAsync(world, file));
        world.Cluster.Time.Advance(TimeSpan.FromDays(8));
        await RemindAsync(world, "w");
        Assert.Null(await world.Work("w").GetAsync(GrainCluster.Cancel));
        Assert.Single(await UnreferencedAsync(world, file));
        Assert.Empty(
            await world.Cluster.Catalog.ListAsync(
                new CatalogQuery(CatalogKinds.Work, []),
                GrainCluster.Cancel
            )
        );
        // Its id is free again.
        Assert.Equal(WorkPhase.Queued, (await world.SubmitAsync("w", to: 1)).Phase);
    }

    [Fact]
    public async Task Waiting_tasks_are_ordered_by_priority_and_waiting_or_running_ones_can_be_cancelled()
    {
        await using var world = await WorkWorld.StartAsync();
        foreach (var id in (string[])["a", "b"])
            await world.SubmitAsync(id, to: 1_000);
        foreach (var id in (string[])["a", "b"])
            await world.DriveAsync(id, WorkPhase.Running);

        await world.SubmitAsync("c", to: 1);
        await world.SubmitAsync("d", to: 1);
        await world.SubmitAsync("first", to: 1_000, priority: 1);

        Assert.Equal([1, 2, 3], await PositionsAsync(world, "first", "c", "d"));
        Assert.Equal(
            WorkPhase.Cancelled,
            (await world.Work("c").CancelAsync(GrainCluster.Cancel)).Phase
        );
        Assert.Equal([1, 2], await PositionsAsync(world, "first", "d"));
        Assert.True((await world.Work("a").CancelAsync(GrainCluster.Cancel)).CancelRequested);
        await world.DriveAsync("a", WorkPhase.Cancelled);
        await world.DriveAsync("first", WorkPhase.Running);
        Assert.Equal([1], await PositionsAsync(world, "d"));
    }

    [Fact]
    public async Task A_cancellation_is_acknowledged_only_after_the_task_has_left_the_queue()
    {
        // The silo has two slots, so both tasks stay queued and only the cancellation makes the pool write.
        await using var world = await WorkWorld.StartAsync();
        await world.SubmitAsync("cancelled", slots: 3);
        await world.SubmitAsync("next", slots: 3);
        Assert.Equal([2], await PositionsAsync(world, "next"));
        Task<WorkSnapshot> CancelAsync() =>
            world.Work("cancelled").CancelAsync(GrainCluster.Cancel);

        world.Cluster.Faults.Arm(1, after: false, "training-pool");
        await Assert.ThrowsAsync<UnavailableException>(CancelAsync);
        await GrainCluster.RetryAsync(CancelAsync);

        Assert.Equal([1], await PositionsAsync(world, "next"));
    }

    [Fact]
    public async Task Repeating_a_start_under_the_same_lease_keeps_the_running_attempt()
    {
        await using var world = await WorkWorld.StartAsync();
        await world.SubmitAsync("w");
        var slot = (await world.DriveAsync("w", WorkPhase.Running)).Attempts[0].Slot;
        var runner = world.Cluster.Inner.Silos[0].ServiceProvider.GetRequiredService<WorkRunner>();

        var attempt = await runner.StartAsync(
            new WorkKey("work", "w"),
            [slot],
            "lease-1",
            GrainCluster.Cancel
        );

        Assert.Equal(1, attempt);
        Assert.Single((await world.DriveAsync("w", WorkPhase.Succeeded)).Attempts);
    }

    [Fact]
    public async Task A_task_that_needs_several_slots_gets_them_at_once()
    {
        await using var world = await WorkWorld.StartAsync();
        await world.SubmitAsync("small", to: 5);
        await world.DriveAsync("small", WorkPhase.Running);
        await world.SubmitAsync("large", to: 5, slots: 2);
        await world.SubmitAsync("late", to: 5);

        await world.DriveAsync("large", WorkPhase.Running);

        var slots = world.Cluster.Inner.Silos[0].ServiceProvider.GetRequiredService<IWorkSlots>();
        Assert.Equal(
            ["work/large", "work/large"],
            slots.Slots.Where(s => s.Accelerator == "count").Select(slot => slot.Work)
        );
        Assert.Equal(WorkPhase.Succeeded, (await world.GetAsync("small")).Phase);
        await world.DriveAsync("late", WorkPhase.Succeeded);
        Assert.Equal(WorkPhase.Succeeded, (await world.GetAsync("large")).Phase);
    }

    [Fact]
    public async Task A_task_whose_grain_was_deactivated_continues_in_the_same_attempt()
    {
        await using var world = await WorkWorld.StartAsync();
        await world.SubmitAsync("w", to: 20);
        await world.DriveAsync("w", seen => seen.Progress?.Done >= 3);

        await world.Cluster.DeactivateAsync(world.Work("w"));
        await world.Cluster.DeactivateAsync(world.Cluster.Pool);
        var done = await world.DriveAsync("w", WorkPhase.Succeeded);

        Assert.Equal(Enumerable.Repeat(1, 20), WorkWorld.Counted(done));
    }

    [Fact]
    public async Task A_task_whose_silo_was_killed_resumes_elsewhere_from_its_checkpoint()
    {
        await using var world = await WorkWorld.StartAsync(null, Two);
        await world.SubmitAsync("w", to: 1_000);
        var seen = await world.DriveAsync("w", work => work.Progress?.Done >= 3);
        var silo = seen.Attempts[0].Slot.Split('/')[0] == GrainCluster.Name(0) ? 0 : 1;

        await world.Cluster.Inner.KillSiloAsync(
            world.Cluster.Inner.Silos.Single(s => s.Name == world.Cluster.Names[silo]),
            GrainCluster.Cancel
        );
        var again = await world.DriveAsync(
            "w",
            work => work.Attempt == 2 && work.Progress?.Done > seen.Progress!.Done + 3,
            silo
        );

        // An in-process silo may still announce its shutdown.
        Assert.True(
            again.Attempts[0].Outcome is AttemptOutcome.LeaseLost or AttemptOutcome.HandedOver
        );
        Assert.StartsWith(GrainCluster.Name(1 - silo), again.Attempts[1].Slot);
    }

    [Fact]
    public async Task A_silo_stops_even_if_an_attempt_cannot_report_its_end()
    {
        await using var world = await WorkWorld.StartAsync();
        await world.SubmitAsync("w", to: 1_000);
        await world.DriveAsync("w", work => work.Progress?.Done >= 1);

        // The clock is frozen, so the retries never time out.
        world.Cluster.Faults.Down = true;
        await world.Cluster.Inner.KillSiloAsync(world.Cluster.Inner.Silos[0], GrainCluster.Cancel);
        Assert.Empty(world.Cluster.Inner.Silos);
    }

    [Fact]
    public async Task An_older_attempt_is_rejected_and_a_repeated_completion_counts_once()
    {
        await using var world = await WorkWorld.StartAsync();
        // No silo has this many slots, so the test controls all attempts.
        await world.SubmitAsync("w", slots: 200);
        await BeginAsync(world, "first");
        Assert.Equal(AttemptDirective.Continue, await ReportAsync(world, 1, "[1]"));

        await world.Cluster.DeactivateAsync(world.Work("w"));
        Assert.Equal(1, (await BeginAsync(world, "first"))!.Attempt);
        var second = await BeginAsync(world, "second");

        Assert.Equal((2, "[1]"), (second!.Attempt, second.Checkpoint));
        Assert.Equal(AttemptDirective.Stale, await ReportAsync(world, 1, "[1,1]"));
        Assert.Equal(AttemptDirective.Stale, await CompleteAsync(world, 1));
        Assert.Equal(AttemptDirective.Continue, await CompleteAsync(world, 2));
        Assert.Equal(AttemptDirective.Continue, await CompleteAsync(world, 2));
        Assert.Equal(2, (await world.GetAsync("w")).Attempts.Count);
    }

    [Fact]
    public async Task A_failing_task_gets_three_attempts_and_resumes_from_its_checkpoint()
    {
        await using var world = await WorkWorld.StartAsync();
        world.Files.IsFull = true;
        await world.SubmitAsync("w", to: 2);
        var failed = await world.DriveAsync("w", WorkPhase.Failed);

        Assert.Equal((3, "storage_full"), (failed.Attempts.Count, failed.ErrorCode));
        Assert.Contains("3 of 3 attempts failed", failed.Error);

        world.Files.IsFull = false;
        await world.Work("w").ResumeAsync(GrainCluster.Cancel);
        var done = await world.DriveAsync("w", WorkPhase.Succeeded);
        Assert.Equal((4, null), (done.Attempt, done.Error));
        Assert.Equal([1, 1], WorkWorld.Counted(done));
        await Assert.ThrowsAsync<ConflictException>(() =>
            world.Work("w").ResumeAsync(GrainCluster.Cancel)
        );
    }

    [Fact]
    public async Task Attempts_that_call_a_dead_silo_do_not_count_as_failures()
    {
        await using var world = await WorkWorld.StartAsync(services =>
            services.AddWork<DeadSiloCallWork>("calls")
        );
        await world
            .Work("w")
            .SubmitAsync(
                new WorkSpec { Kind = "calls", Document = "{ to: 5 }" },
                GrainCluster.Cancel
            );

        var done = await world.DriveAsync("w", WorkPhase.Succeeded);

        Assert.Equal(5, done.Attempt);
    }

    [Fact]
    public async Task An_invalid_request_is_rejected_with_its_location_and_leaves_nothing()
    {
        await using var world = await WorkWorld.StartAsync();
        var right = new WorkSpec { Kind = "count", Document = "to: 3" };

        var wrong = await RejectAsync(right with { Document = "to: 3\npause: -1\nspeed: 2\n" });
        Assert.Equal(
            [(2, 8), (3, 1)],
            wrong.Details!.Select(detail => (detail.Line, detail.Column))
        );
        Assert.Contains("line 2, column 8: pause", wrong.Message);
        Assert.Contains(
            "expected count, got 'conut'",
            (await RejectAsync(right with { Kind = "conut" })).Message
        );
        foreach (
            var other in new[]
            {
                right with
                {
                    Priority = 101,
                },
                right with
                {
                    Priority = int.MinValue,
                },
                right with
                {
                    Needs = new WorkNeeds { Slots = 0 },
                },
                right with
                {
                    Needs = new WorkNeeds { Accelerator = "count" },
                },
                right with
                {
                    KeepFor = TimeSpan.FromSeconds(1),
                },
                right with
                {
                    Document = "",
                },
            }
        )
            await RejectAsync(other);
        Assert.Null(await world.Work("w").GetAsync(GrainCluster.Cancel));
        await Assert.ThrowsAsync<NotFoundException>(() =>
            world.Work("w").CancelAsync(GrainCluster.Cancel)
        );

        Task<InvalidInputException> RejectAsync(WorkSpec spec) =>
            Assert.ThrowsAsync<InvalidInputException>(() =>
                world.Work("w").SubmitAsync(spec, GrainCluster.Cancel)
            );
    }

    [Fact]
    public async Task An_identical_request_is_the_same_task_and_a_different_one_with_its_id_is_rejected()
    {
        await using var world = await WorkWorld.StartAsync();
        var first = await world.SubmitAsync("w", to: 2);
        await world.DriveAsync("w", WorkPhase.Succeeded);

        // By another silo, as after the first one's death.
        var again = await world
            .Work("w")
            .SubmitAsync(
                first.Spec with
                {
                    Needs = new WorkNeeds { NearSilo = GrainCluster.Name(1) },
                },
                GrainCluster.Cancel
            );

        Assert.Equal((WorkPhase.Succeeded, first.SubmittedAt), (again.Phase, again.SubmittedAt));
        await Assert.ThrowsAsync<ConflictException>(() => world.SubmitAsync("w", to: 3));
    }

    [Fact]
    public async Task Tasks_beyond_the_queue_limit_are_rejected_and_leave_nothing()
    {
        await using var world = await WorkWorld.StartAsync();
        for (var i = 0; i < 10; i++)
            await world.SubmitAsync($"w{i}", slots: 200);

        var error = await Assert.ThrowsAsync<OverloadedException>(() => world.SubmitAsync("more"));

        Assert.Contains("(limit: 10)", error.Message);
        Assert.Null(await world.Work("more").GetAsync(GrainCluster.Cancel));
        await world.Work("w0").CancelAsync(GrainCluster.Cancel);
        await world.SubmitAsync("more", to: 1);
        await world.DriveAsync("more", WorkPhase.Succeeded);
    }

    [Fact]
    public async Task The_task_completes_and_no_number_is_counted_twice_whichever_write_fails()
    {
        await using var world = await WorkWorld.StartAsync();
        // Submitted, begun, three numbers, a file, a result: seven writes.
        for (var write = 1; write <= 7; write++)
        {
            foreach (var afterwards in new[] { false, true })
            {
                var id = $"write-{write}-{afterwards}".ToLowerInvariant();
                world.Cluster.Faults.Arm(write, afterwards, only: $"state work/{id}");
                await GrainCluster.RetryAsync(() => world.SubmitAsync(id));

                var done = await world.DriveAsync(id, WorkPhase.Succeeded);

                Assert.True(world.Cluster.Faults.Struck, id);
                Assert.Equal(3, WorkWorld.Counted(done).Count);
                Assert.Single(done.Files);
            }
        }
    }

    private static Task<WorkStart?> BeginAsync(WorkWorld world, string lease) =>
        world.Item("w").BeginAsync(["silo-0/count:0"], lease, GrainCluster.Cancel);

    private static Task<AttemptDirective> ReportAsync(
        WorkWorld world,
        int attempt,
        string checkpoint
    ) =>
        world
            .Item("w")
            .ReportAsync(
                new WorkReport { Attempt = attempt, Checkpoint = checkpoint },
                GrainCluster.Cancel
            );

    private static Task<AttemptDirective> CompleteAsync(WorkWorld world, int attempt) =>
        world.Item("w").CompleteAsync(attempt, "{}", GrainCluster.Cancel);

    private static async Task<int?[]> PositionsAsync(WorkWorld world, params string[] ids)
    {
        List<int?> positions = [];
        foreach (var id in ids)
            positions.Add((await world.GetAsync(id)).QueuePosition);
        return [.. positions];
    }

    private static Task<IReadOnlySet<Contracts.Artifacts.ArtifactId>> UnreferencedAsync(
        WorkWorld world,
        WorkFile file
    ) => world.Cluster.References.FindUnreferencedAsync([file.Artifact], GrainCluster.Cancel);

    private static Task RemindAsync(WorkWorld world, string id) =>
        world
            .Work(id)
            .AsReference<IRemindable>()
            .ReceiveReminder("expiry", default, GrainCluster.Cancel);
}
