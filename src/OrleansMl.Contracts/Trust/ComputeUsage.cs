namespace OrleansMl.Contracts.Trust;

/// <summary>A project's use of compute slots.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ComputeUsage")]
public sealed record ComputeUsage
{
    /// <summary>The hours for which the project's tasks have held slots, by accelerator.</summary>
    [Id(0)]
    public IReadOnlyDictionary<string, double> SlotHours { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The slots that the project's tasks hold now, by accelerator.</summary>
    [Id(1)]
    public IReadOnlyDictionary<string, int> SlotsInUse { get; init; } =
        new Dictionary<string, int>();

    /// <summary>The project's tasks that wait for a slot.</summary>
    [Id(2)]
    public int QueuedTasks { get; init; }
}
