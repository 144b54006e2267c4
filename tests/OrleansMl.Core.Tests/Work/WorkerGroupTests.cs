using OrleansMl.Contracts.Training;
using OrleansMl.Core.Work;
using static OrleansMl.Core.Tests.Work.SimulatedPool;

namespace OrleansMl.Core.Tests.Work;

public sealed class WorkerGroupTests
{
    private readonly SimulatedPool _pool = new(["cpu:0"]);

    [Fact]
    public void A_group_gets_all_its_slots_on_several_silos_at_once_and_later_tasks_cannot_starve_it()
    {
        _pool.Enqueue(Request("first"));
        var first = Assert.Single(_pool.Dispatch());
        ReportSecondSilo();
        _pool.Enqueue(Group(3), Request("later"));

        Assert.Empty(_pool.Dispatch());

        _pool.End(first);
        var group = Assert.Single(_pool.Dispatch());
        Assert.Equal("t", group.Silo);
        Assert.Equal(["t/cpu:0", "t/cpu:1", "s/cpu:0"], group.MoreSlots.Prepend(group.Slot));
    }

    [Fact]
    public void A_group_that_the_cluster_cannot_hold_does_not_block_other_tasks()
    {
        ReportSecondSilo();
        _pool.Enqueue(Group(4), Request("later"));

        Assert.Equal("later", Assert.Single(_pool.Dispatch()).Work.Id);
    }

    [Fact]
    public void Later_tasks_of_its_project_do_not_take_the_quota_that_a_group_waits_for()
    {
        var pool = new SimulatedPool(["cpu:0", "cpu:1", "cpu:2"], Project("a", cpu: 2));
        pool.Enqueue(Request("a.first"));
        var first = Assert.Single(pool.Dispatch());
        pool.Enqueue(Request("a.group") with { Slots = 2, SpansSilos = true }, Request("a.later"));

        Assert.Empty(pool.Dispatch());

        pool.End(first);
        Assert.Equal("a.group", Assert.Single(pool.Dispatch()).Work.Id);
    }

    private static PooledWork Group(int slots) =>
        Request("group") with
        {
            Slots = slots,
            SpansSilos = true,
        };

    private void ReportSecondSilo() =>
        _pool.Leasing.Observe(
            new SiloSlotsReport
            {
                Silo = "t",
                Incarnation = 1,
                Slots =
                [
                    new SlotReport { Slot = "t/cpu:0", Accelerator = "cpu" },
                    new SlotReport { Slot = "t/cpu:1", Accelerator = "cpu" },
                ],
            },
            _pool.Now
        );
}
