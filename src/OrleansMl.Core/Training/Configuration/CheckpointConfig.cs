using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Checkpoint frequency and retention.</summary>
public sealed record CheckpointConfig
{
    /// <summary>Steps between checkpoints.</summary>
    [Key("Steps between checkpoints.", Unset = "checkpoints are saved by elapsed time only")]
    [Range(1, 1_000_000_000)]
    public long? EverySteps { get; init; }

    /// <summary>Seconds between checkpoints; null to use only the step interval.</summary>
    [Key(
        "Seconds between checkpoints. If every_steps is also set, a checkpoint is saved when either interval is reached.",
        Unset = "60 (as low as 10 in distributed training of small networks); off if you set only every_steps"
    )]
    [Range(1, 86_400)]
    public double? EverySeconds
    {
        get => field ?? (EverySteps is null ? 60 : null);
        init;
    }

    /// <summary>The number of recent checkpoints to keep.</summary>
    [Key("Number of recent checkpoints to keep.")]
    [Range(1, 100)]
    public int Keep { get; init; } = 2;
}
