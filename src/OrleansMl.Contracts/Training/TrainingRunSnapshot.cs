using System.Text.Json.Serialization;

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

    /// <summary>The number of the run's newest attempt, or 0 if no attempt has started yet.</summary>
    [Id(3)]
    public int Attempt { get; init; }

    /// <summary>The run's position in the queue, where 1 is next. The position is null if the run is not queued.</summary>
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

    /// <summary>The total duration of the run's attempts, in seconds.</summary>
    [Id(15)]
    public double TrainingSeconds { get; init; }

    /// <summary>The final weights, in safetensors format.</summary>
    [Id(16)]
    public Artifacts.ArtifactId? Weights { get; init; }

    /// <summary>Whether cancellation was requested and is in progress.</summary>
    [Id(17)]
    public bool CancelRequested { get; init; }

    /// <summary>
    /// Notes about the run, one sentence each. For example, a note can report excluded rows, a default inferred from the data, or an alias
    /// that was not moved.
    /// </summary>
    [Id(18)]
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The findings of the leakage and sanity checks; null if the run has no model yet or the checks did not run.</summary>
    [Id(19)]
    public IReadOnlyList<TrainingWarning>? Warnings { get; init; }

    /// <summary>
    /// The reason why no compute slot can take the queued run. The reason is null if the run is not queued, or if it is only waiting for a
    /// busy slot to become free.
    /// </summary>
    [Id(25)]
    public string? WaitingReason { get; init; }

    /// <summary>
    /// The results of the training diagnostics, which are available during training and even after a failure. The diagnostics are null if
    /// there is nothing to report yet. Differentially private training and online training never report diagnostics.
    /// </summary>
    [Id(30)]
    public Diagnostics.TrainingDiagnostics? Diagnostics { get; init; }

    /// <summary>The status of an online run that has started; otherwise null.</summary>
    [Id(170)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Online.OnlineStatus? Online { get; init; }
}
