namespace OrleansMl.Contracts.Trust;

/// <summary>A project's use of compute slots.</summary>
public sealed record ComputeUsage
{
    /// <summary>The hours for which the project's tasks have held slots, by accelerator.</summary>
    public IReadOnlyDictionary<string, double> SlotHours { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The slots that the project's tasks hold now, by accelerator.</summary>
    public IReadOnlyDictionary<string, int> SlotsInUse { get; init; } =
        new Dictionary<string, int>();

    /// <summary>The project's tasks that wait for a slot.</summary>
    public int QueuedTasks { get; init; }
}
