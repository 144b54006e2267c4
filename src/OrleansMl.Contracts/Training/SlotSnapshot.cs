namespace OrleansMl.Contracts.Training;

/// <summary>The state of a slot as recorded by the pool.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SlotSnapshot")]
public sealed record SlotSnapshot
{
    /// <summary>The slot's id.</summary>
    [Id(0)]
    public required string Slot { get; init; }

    /// <summary><c>cpu</c> or <c>cuda</c>.</summary>
    [Id(1)]
    public required string Accelerator { get; init; }

    /// <summary>The run that holds the slot.</summary>
    [Id(2)]
    public TrainingRunId? Run { get; init; }

    /// <summary>The number of that run's attempt.</summary>
    [Id(3)]
    public int Attempt { get; init; }

    /// <summary>Whether the slot's silo is draining.</summary>
    [Id(4)]
    public bool Draining { get; init; }

    /// <summary>Age of its silo's last report.</summary>
    [Id(5)]
    public double SecondsSinceHeartbeat { get; init; }

    /// <summary>The reason why the slot currently accepts no new tasks, for example a failed device or a full disk; null if it accepts them.</summary>
    [Id(6)]
    public string? Problem { get; init; }

    /// <summary>The id of the task that holds the slot, if it is not a training run.</summary>
    [Id(7)]
    public string? Work { get; init; }
}
