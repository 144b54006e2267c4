namespace OrleansMl.Contracts.Trust;

/// <summary>A project's use of compute slots.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ComputeUsage")]
public sealed record ComputeUsage
{
    /// <summary>The number of hours for which the project's tasks have occupied compute slots, keyed by accelerator type.</summary>
    [Id(0)]
    public IReadOnlyDictionary<string, double> SlotHours { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The number of compute slots that the project's tasks currently occupy, keyed by accelerator type.</summary>
    [Id(1)]
    public IReadOnlyDictionary<string, int> SlotsInUse { get; init; } =
        new Dictionary<string, int>();

    /// <summary>The number of the project's tasks that are waiting for a compute slot.</summary>
    [Id(2)]
    public int QueuedTasks { get; init; }
}
