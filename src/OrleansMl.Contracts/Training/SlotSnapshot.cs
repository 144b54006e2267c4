namespace OrleansMl.Contracts.Training;

/// <summary>The state of a compute slot, as recorded by the cluster's pool of slots.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SlotSnapshot")]
public sealed record SlotSnapshot
{
    /// <summary>The slot's id.</summary>
    [Id(0)]
    public required string Slot { get; init; }

    /// <summary>The type of the slot's device: <c>cpu</c> or <c>cuda</c>.</summary>
    [Id(1)]
    public required string Accelerator { get; init; }

    /// <summary>The training run that occupies the slot.</summary>
    [Id(2)]
    public TrainingRunId? Run { get; init; }

    /// <summary>The number of the training attempt that occupies the slot.</summary>
    [Id(3)]
    public int Attempt { get; init; }

    /// <summary>Whether the slot's silo is draining.</summary>
    [Id(4)]
    public bool Draining { get; init; }

    /// <summary>The number of seconds since the slot's silo last sent a heartbeat.</summary>
    [Id(5)]
    public double SecondsSinceHeartbeat { get; init; }

    /// <summary>
    /// The reason why the slot currently accepts no new tasks, for example a failed device or a full disk. The value is null while the slot
    /// has no problem.
    /// </summary>
    [Id(6)]
    public string? Problem { get; init; }

    /// <summary>The ID of the task that occupies the slot, if that task is not a training run.</summary>
    [Id(7)]
    public string? Work { get; init; }
}
