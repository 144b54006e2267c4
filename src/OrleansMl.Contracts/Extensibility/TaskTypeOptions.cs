using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Extensibility;

/// <summary>The scheduling settings of a custom task type.</summary>
public sealed class TaskTypeOptions
{
    /// <summary>How many tasks this silo runs at a time, 0 to 64. With 0, the silo only accepts submissions. Default 1.</summary>
    [Range(0, 64)]
    public int Slots { get; set; } = 1;

    /// <summary>How many attempts may throw before the task fails, 1 to 100. Default 3.</summary>
    [Range(1, 100)]
    public int MaxAttempts { get; set; } = 3;

    /// <summary>How many tasks may wait in the cluster, 1 to 10,000. Default 1,000.</summary>
    [Range(1, 10_000)]
    public int QueueLimit { get; set; } = 1_000;
}
