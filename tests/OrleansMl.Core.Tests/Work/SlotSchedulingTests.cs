using CsCheck;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Work;
using static OrleansMl.Core.Tests.Work.SimulatedPool;

namespace OrleansMl.Core.Tests.Work;

public sealed class SlotSchedulingTests
{
    private static readonly string[] Requested = ["auto", "cpu", "cuda"];
    private static readonly string[] Devices = ["cpu:0", "cpu:1", "cuda:0", "cuda:1", "trial:0"];

    [Fact]
    public void A_project_with_1000_urgent_tasks_delays_another_projects_task_by_one_task_at_most() =>
        Gen.Select(Gen.Int[1, 4], Gen.Int[0, 6], Gen.Bool, Gen.Int[0, 100])
            .Seeded()
            .Sample(
                (slots, endedBefore, restarts, pick) =>
                {
                    var pool = new SimulatedPool(
                        [.. Enumerable.Range(0, slots).Select(i => $"cpu:{i}")],
                        Project("a"),
                        Project("b")
                    );
                    for (var i = 0; i < 1_000; i++)
                        pool.Enqueue(
                            Request($"a.{i}") with
                            {
                                Priority = 100,
                                Owner = $"user-{i}",
                            }
                        );
                    pool.Dispatch();
                    for (var i = 0; i < endedBefore; i++)
                        EndOne();

                    Assert.False(pool.Leasing.Enqueue(Request("a.more"), limit: 900));
                    Assert.True(pool.Leasing.Enqueue(Request("b.1") with { Priority = -100 }, 900));
                    Assert.Equal(1, pool.Leasing.Position(Request("b.1").Work));
                    if (restarts)
                        pool.Restart();

                    Assert.Equal("b.1", EndOne().Work.Id);

                    SlotLease EndOne()
                    {
                        pool.End(pool.Leasing.Leases.ElementAt(pick % slots));
                        return Assert.Single(pool.Dispatch());
                    }
                },
                iter: 40
            );

    [Fact]
    public void Quotas_hold_no_usable_slot_idles_broken_slots_get_nothing_and_usage_adds_up() =>
        Gen.Select(
                Gen.Int[0, 3],
                Gen.Int[0, 2],
                Gen.Select(Gen.Int[0, 6], Gen.Int[0, 59]).Array[0, 80]
            )
            .Seeded()
            .Sample(
                (cpu, cuda, steps) =>
                {
                    var pool = new SimulatedPool(Devices, Project("a", cpu, cuda), Project("b"));
                    Dictionary<string, int> quotas = new() { ["cpu"] = cpu, ["cuda"] = cuda };
                    Dictionary<string, double> hours = new() { ["cpu"] = 0, ["cuda"] = 0 };
                    foreach (var (action, number) in steps)
                    {
                        Apply(pool, action, number, hours);
                        foreach (var lease in pool.Dispatch())
                            Assert.DoesNotContain(lease.Slot[2..], pool.BrokenDevices);

                        var usage = pool.Leasing.UsageOf("a", pool.Now);
                        foreach (var (accelerator, quota) in quotas)
                        {
                            Assert.InRange(Held(pool, accelerator), 0, quota);
                            Assert.Equal(Held(pool, accelerator), usage.SlotsInUse[accelerator]);
                            Assert.Equal(hours[accelerator], usage.SlotHours[accelerator], 9);
                        }
                        AssertNoSlotIdles(pool, quotas);
                    }
                },
                iter: 300
            );

    [Fact]
    public void Auto_takes_a_free_gpu_and_otherwise_a_cpu()
    {
        var pool = new SimulatedPool(["cpu:0", "cuda:0", "cuda:1", "trial:0"]);
        pool.BrokenDevices.Add("cuda:0");
        pool.Enqueue(Request("first", "auto"), Request("second", "auto"), Request("third", "auto"));
        pool.Enqueue(Request("trial", "cuda") with { Or = "trial" });

        Assert.Equal(
            [("first", "s/cuda:1"), ("second", "s/cpu:0")],
            pool.Dispatch().Select(lease => (lease.Work.Id, lease.Slot))
        );
        Assert.Equal(
            [null, "no driver", null, null],
            pool.Leasing.Slots(pool.Now).Select(slot => slot.Problem)
        );
    }

    [Fact]
    public void After_a_device_error_a_task_waits_for_another_slot_unless_there_is_none()
    {
        var pool = new SimulatedPool(["cuda:0", "cuda:1"]);
        pool.Enqueue(Request("a", "cuda"), Request("b", "cuda"));
        pool.End(pool.Dispatch()[0], requeue: true);
        pool.Enqueue(Request("a", "cuda") with { AvoidedSlots = ["s/cuda:0"] });

        Assert.Empty(pool.Dispatch());
        pool.BrokenDevices.Add("cuda:1");
        Assert.Equal("s/cuda:0", Assert.Single(pool.Dispatch()).Slot);
    }

    [Fact]
    public void Device_errors_do_not_count_as_failures_but_are_limited_until_the_task_is_resumed()
    {
        var limits = new WorkLimits(MaxAttempts: 1);
        var now = DateTimeOffset.UnixEpoch;
        var task = new WorkStateMachine { SubmittedAt = now };
        for (var i = 1; i < AcceleratorAttempts.Limit; i++)
            task = Fail(task);
        Assert.Equal((false, 0), (task.IsEnded, task.FailedAttempts));

        task = Fail(task);

        Assert.StartsWith(
            "5 attempts ended with a device error",
            task.Error,
            StringComparison.Ordinal
        );
        Assert.False(Fail(task.Resume()).IsEnded);

        WorkStateMachine Fail(WorkStateMachine queued)
        {
            var running = queued.Begin("s/cuda:0", "lease", 0, limits, now);
            var end = new AttemptEnd
            {
                Attempt = running.Attempt,
                Outcome = AttemptOutcome.HandedOver,
                Error = AcceleratorAttempts.Describe("illegal memory access"),
            };
            return running.Close(end, limits, now);
        }
    }

    [Fact]
    public void A_parent_task_leaves_both_quotas_to_its_children()
    {
        var pool = new SimulatedPool(["cpu:0", "search:0"], Project("a", cpu: 1, queued: 1));
        pool.Enqueue(Request("a.s1", "search"), Request("a.s2", "search"));
        pool.Dispatch();

        Assert.Contains(
            "quota of queued tasks: 'a.s3' was rejected because 1 task is waiting",
            pool.Leasing.FindRejection(Request("a.s3", "search"), 100),
            StringComparison.Ordinal
        );
        Assert.True(pool.Leasing.Enqueue(Request("a.s1.t1") with { Owner = "search/a.s1" }, 100));
        Assert.Equal("a.s1.t1", Assert.Single(pool.Dispatch()).Work.Id);
    }

    [Fact]
    public void Demand_for_gpus_is_reported_without_any_gpu_and_only_within_quotas()
    {
        var pool = new SimulatedPool(["cpu:0"], Project("a", cuda: 1));
        pool.Enqueue(
            Request("running"),
            Request("x", "auto"),
            Request("y", "cuda") with
            {
                Slots = 2,
            }
        );
        pool.Enqueue(Request("a.1", "cuda"), Request("a.2", "cuda"));
        pool.Dispatch();

        Assert.Equal(new SlotDemand(Queued: 4, Busy: 0), pool.Leasing.Demand("cuda"));
        Assert.Equal(new SlotDemand(Queued: 1, Busy: 1), pool.Leasing.Demand("cpu"));
    }

    [Theory]
    [InlineData("x", "cpu", 1, null, null)]
    [InlineData("x", "import", 1, null, "No silo in the cluster has a slot for import tasks.")]
    [InlineData("x", "cuda", 1, null, "Every suitable slot is unavailable: s/cuda:0 (no driver).")]
    [InlineData("x", "auto", 1, "north", "No silo with a compute slot has the labels zone=north.")]
    [InlineData("x", "cpu", 2, null, "The task needs 2 slots on one silo")]
    [InlineData(
        "a.x",
        "auto",
        1,
        null,
        "quota of project 'a'. The project already uses 1 of 1 cpu slots."
    )]
    [InlineData("a.x", "cuda", 1, null, "Project 'a' has a quota of 0 cuda slots")]
    public void A_task_that_no_slot_can_take_has_a_reason(
        string id,
        string accelerator,
        int slots,
        string? zone,
        string? expected
    )
    {
        var pool = new SimulatedPool(["cpu:0", "cuda:0"], Project("a", cpu: 1, cuda: 0));
        pool.BrokenDevices.Add("cuda:0");
        Dictionary<string, string> labels = zone is null ? [] : new() { ["zone"] = zone };
        pool.Enqueue(
            Request("a.running"),
            Request(id, accelerator) with
            {
                Slots = slots,
                RequiredLabels = labels,
            }
        );
        pool.Dispatch();

        var reason = pool.Leasing.FindWaitingReason(Request(id).Work, pool.Now);

        if (expected is null)
            Assert.Null(reason);
        else
            Assert.Contains(expected, reason, StringComparison.Ordinal);
    }

    private static void Apply(
        SimulatedPool pool,
        int action,
        int number,
        Dictionary<string, double> hours
    )
    {
        var leases = pool.Leasing.Leases;
        switch (action)
        {
            case <= 2:
                var work = Request($"{"ab"[number % 2]}.{number}", Requested[number % 3]);
                pool.Enqueue(
                    work with
                    {
                        Priority = number % 7,
                        Or = number % 5 == 0 ? "trial" : null,
                    }
                );
                break;
            case 3 when leases.Count > 0:
                pool.End(leases.ElementAt(number % leases.Count), requeue: number > 40);
                break;
            case 4:
                pool.Now += TimeSpan.FromMinutes(number);
                foreach (var accelerator in Accelerators.All)
                    hours[accelerator] += Held(pool, accelerator) * number / 60.0;
                break;
            case 5:
                pool.BrokenDevices.SymmetricExceptWith([$"cuda:{number % 2}"]);
                break;
            default:
                pool.Restart();
                break;
        }
    }

    private static void AssertNoSlotIdles(SimulatedPool pool, Dictionary<string, int> quotas)
    {
        var idle = Devices
            .Except(pool.BrokenDevices)
            .Except(pool.Leasing.Leases.Select(lease => lease.Slot[2..]));
        foreach (var device in idle)
        {
            var accelerator = IsGpu(device) ? "cuda" : "cpu";
            Assert.DoesNotContain(pool.Leasing.Queue, work =>
                (work.Accelerator == "auto" || work.Accelerator == accelerator)
                && (device != "trial:0" || work.Or == "trial")
                && (work.Work.Id[0] == 'b' || Held(pool, accelerator) < quotas[accelerator])
            );
        }
    }

    private static int Held(SimulatedPool pool, string accelerator) =>
        pool.Leasing.Leases.Count(lease =>
            lease.Work.Id[0] == 'a' && IsGpu(lease.Slot) == (accelerator == "cuda")
        );

    private static bool IsGpu(string slot) => slot.Contains("cuda", StringComparison.Ordinal);
}
