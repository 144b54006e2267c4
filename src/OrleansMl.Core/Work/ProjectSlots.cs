using OrleansMl.Core.Security;

namespace OrleansMl.Core.Work;

/// <summary>The slots that each project holds at one point in time, and its quotas for them.</summary>
internal sealed class ProjectSlots
{
    private readonly IProjects _projects;
    private readonly Dictionary<(string Project, string Accelerator), int> _inUse = [];

    public ProjectSlots(IProjects projects, IEnumerable<SlotLease> leases)
    {
        _projects = projects;
        foreach (var lease in leases)
        {
            var key = (ProjectOf(lease), Accelerators.OfSlot(lease.Slot));
            _inUse[key] = _inUse.GetValueOrDefault(key) + 1 + lease.MoreSlots.Count;
        }
    }

    public IReadOnlyDictionary<(string Project, string Accelerator), int> InUse => _inUse;

    public string ProjectOf(PooledWork work) => _projects.OwnerOf(work.Work.Id);

    public int Held(string project, string accelerator) =>
        _inUse.GetValueOrDefault((project, accelerator));

    /// <summary>
    /// Returns the project's quota, or <see cref="int.MaxValue"/> if it has none. Only compute slots have quotas: searches and flows
    /// wait for their child tasks in slots of their own kind, so a parent never uses up the quota that its children need.
    /// </summary>
    public int Quota(string project, string accelerator) =>
        accelerator is Accelerators.Cpu or Accelerators.Cuda
        && _projects.QuotasOf(project).Slots is { } quotas
        && quotas.TryGetValue(accelerator, out var quota)
            ? quota
            : int.MaxValue;

    /// <summary>Returns how many more slots the project may lease.</summary>
    public int Remaining(string project, string accelerator) =>
        Math.Max(0, Quota(project, accelerator) - Held(project, accelerator));

    public bool IsWithinQuota(PooledWork work, string accelerator) =>
        work.Slots <= Remaining(ProjectOf(work), accelerator);
}
