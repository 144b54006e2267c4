namespace OrleansMl.Core.Work;

/// <summary>Accumulates each project's <see cref="SlotUsage"/>. Time during which no pool was active is not counted.</summary>
/// <param name="stored">The usage that the previous activation of the pool persisted.</param>
public sealed class SlotUsageMeter(IEnumerable<SlotUsage> stored)
{
    private readonly Dictionary<(string Project, string Accelerator), SlotUsage> _usage =
        stored.ToDictionary(usage => (usage.Project, usage.Accelerator));
    private DateTimeOffset? _meteredUntil;

    /// <summary>The usage to persist.</summary>
    public IReadOnlyCollection<SlotUsage> Entries => _usage.Values;

    internal SlotUsage Of(string project, string accelerator) =>
        _usage.GetValueOrDefault((project, accelerator))
        ?? new SlotUsage(project, accelerator, 0, 0);

    internal void RecordLease(string project, string accelerator, long lease) =>
        _usage[(project, accelerator)] = Of(project, accelerator) with { LastLease = lease };

    /// <summary>Charges the time since the previous call to the projects that held slots meanwhile.</summary>
    internal void Advance(ProjectSlots slots, DateTimeOffset now)
    {
        var seconds = Math.Max(0, (now - (_meteredUntil ?? now)).TotalSeconds);
        _meteredUntil = now;

        foreach (var ((project, accelerator), count) in slots.InUse)
        {
            var usage = Of(project, accelerator);
            _usage[(project, accelerator)] = usage with
            {
                Seconds = usage.Seconds + (seconds * count),
            };
        }
    }
}
