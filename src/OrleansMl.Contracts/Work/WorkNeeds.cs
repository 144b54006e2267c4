namespace OrleansMl.Contracts.Work;

/// <summary>The resources that a task needs in order to start.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WorkNeeds")]
public sealed record WorkNeeds
{
    /// <summary>
    /// The accelerator of the compute slot that the task runs in: <c>cpu</c>, <c>cuda</c> or <c>auto</c>. If the accelerator is null, the
    /// task takes no compute slot and runs on any silo that has capacity for this kind of task.
    /// </summary>
    [Id(0)]
    public string? Accelerator { get; init; }

    /// <summary>The key-value labels that a silo must have in order to run the task.</summary>
    [Id(1)]
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The number of compute slots that the task needs at the same time, all on one silo.</summary>
    [Id(2)]
    public int Slots { get; init; } = 1;

    /// <summary>
    /// The silo on which the task must run, for example because only that silo has the task's files. If null, the task may run on any silo.
    /// </summary>
    [Id(3)]
    public string? Silo { get; init; }

    /// <summary>
    /// The preferred silo, for example the one that already has most of the task's files. The task may still run on another silo.
    /// </summary>
    [Id(4)]
    public string? NearSilo { get; init; }
}
