namespace OrleansMl.Contracts.Training;

/// <summary>The current state of a training run.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingRunSnapshot")]
public sealed record TrainingRunSnapshot
{
    /// <summary>The run's id.</summary>
    [Id(0)]
    public required TrainingRunId Id { get; init; }

    /// <summary>The run's spec.</summary>
    [Id(1)]
    public required TrainingRunSpec Spec { get; init; }

    /// <summary>The run's phase.</summary>
    [Id(2)]
    public required TrainingRunPhase Phase { get; init; }

    /// <summary>The newest attempt's number; 0 before the first.</summary>
    [Id(3)]
    public int Attempt { get; init; }

    /// <summary>The position in the queue, where 1 is next; null if not queued.</summary>
    [Id(4)]
    public int? QueuePosition { get; init; }

    /// <summary>The run's progress.</summary>
    [Id(5)]
    public TrainingProgress? Progress { get; init; }

    /// <summary>All attempts.</summary>
    [Id(6)]
    public IReadOnlyList<AttemptSnapshot> Attempts { get; init; } = [];

    /// <summary>The retained checkpoints, oldest first.</summary>
    [Id(7)]
    public IReadOnlyList<CheckpointReference> Checkpoints { get; init; } = [];

    /// <summary>Scores of the final model.</summary>
    [Id(8)]
    public IReadOnlyList<Evaluation> Evaluations { get; init; } = [];

    /// <summary>The model version that the run registered.</summary>
    [Id(9)]
    public Models.ModelVersionId? Version { get; init; }

    /// <summary>The promotion decision for the registered version.</summary>
    [Id(10)]
    public PromotionDecision? Promotion { get; init; }

    /// <summary>The reason why the run failed.</summary>
    [Id(11)]
    public string? Error { get; init; }

    /// <summary>When the run was accepted.</summary>
    [Id(12)]
    public DateTimeOffset SubmittedAt { get; init; }

    /// <summary>When the first attempt began.</summary>
    [Id(13)]
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When the run ended.</summary>
    [Id(14)]
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Seconds spent in attempts.</summary>
    [Id(15)]
    public double TrainingSeconds { get; init; }

    /// <summary>The final weights, safetensors.</summary>
    [Id(16)]
    public Artifacts.ArtifactId? Weights { get; init; }

    /// <summary>Whether cancellation was requested and is in progress.</summary>
    [Id(17)]
    public bool CancelRequested { get; init; }

    /// <summary>Notes about the run, one sentence each, such as excluded rows, defaults inferred from the data or an alias that was not moved.</summary>
    [Id(18)]
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The findings of the leakage and sanity checks; null if the run has no model yet or the checks did not run.</summary>
    [Id(19)]
    public IReadOnlyList<TrainingWarning>? Warnings { get; init; }

    /// <summary>The reason why no compute slot can take the queued run. Null if the run is not queued, or if it is only waiting for a busy slot.</summary>
    [Id(25)]
    public string? WaitingReason { get; init; }

    /// <summary>The results of the training diagnostics, which are also available during training and after a failure. Null if there is nothing to report yet. Always null for differentially private and online training.</summary>
    [Id(30)]
    public Diagnostics.TrainingDiagnostics? Diagnostics { get; init; }
}
