using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;

namespace OrleansMl.Core.Tests.Work;

/// <summary>Drives a <see cref="SlotLeasing"/> as the pool grain and one silo would.</summary>
internal sealed class SimulatedPool(string[] devices, params ProjectSnapshot[] projects)
{
    private static readonly SlotLeasingRules Rules = new(
        TimeSpan.FromDays(365),
        TimeSpan.FromDays(365)
    );
    private readonly ProjectTable _projects = new(projects);

    public DateTimeOffset Now { get; set; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public HashSet<string> BrokenDevices { get; } = [];

    public SlotLeasing Leasing
    {
        get => field ??= new(Rules, 0, 0, [], [], Now) { Projects = _projects };
        private set;
    }

    public static ProjectSnapshot Project(
        string name,
        int? cpu = null,
        int? cuda = null,
        int? queued = null
    )
    {
        Dictionary<string, int> slots = [];
        if (cpu is not null)
            slots["cpu"] = cpu.Value;
        if (cuda is not null)
            slots["cuda"] = cuda.Value;
        return new()
        {
            Name = name,
            Quotas = new ProjectQuotas { Slots = slots, QueuedTasks = queued },
        };
    }

    public static PooledWork Request(string id, string accelerator = "cpu") =>
        new() { Work = new WorkKey("work", id), Accelerator = accelerator };

    public void Enqueue(params PooledWork[] tasks) =>
        Assert.All(tasks, task => Assert.True(Leasing.Enqueue(task, int.MaxValue)));

    /// <summary>Reports the slots, and returns the leases that are then granted.</summary>
    public IReadOnlyList<SlotLease> Dispatch()
    {
        var slots = devices.ToLookup(BrokenDevices.Contains, device => new SlotReport
        {
            Slot = $"s/{device}",
            Accelerator = device.Split(':')[0],
            Problem = BrokenDevices.Contains(device) ? "no driver" : null,
        });
        Leasing.Observe(
            new SiloSlotsReport
            {
                Silo = "s",
                Incarnation = 1,
                Slots = [.. slots[false]],
                UnavailableSlots = [.. slots[true]],
            },
            Now
        );
        return Leasing.Grant(Now);
    }

    public void End(SlotLease lease, bool requeue = false)
    {
        Leasing.MeterUsage(Now);
        Leasing.End(lease.Work, lease.Attempt, lease.LeaseId, requeue);
    }

    /// <summary>Replaces the pool with a new activation that has only the persisted state.</summary>
    public void Restart()
    {
        Leasing.MeterUsage(Now);
        Leasing = new(
            Rules,
            Leasing.LastTicket,
            Leasing.LastLease,
            Leasing.Queue,
            Leasing.Leases,
            Now
        )
        {
            Projects = _projects,
            Usage = new SlotUsageMeter(Leasing.Usage.Entries),
        };
        Leasing.MeterUsage(Now);
    }
}
