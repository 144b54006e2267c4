using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Training.Diagnostics;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Work;
using OrleansMl.Services.Training.Online;

namespace OrleansMl.Grains.Training;

/// <summary>Persistent state of a training run. Collections are replaced, never mutated.</summary>
[GenerateSerializer]
[Alias("oml.TrainingRunState")]
internal sealed record TrainingRunState : IWorkState<TrainingRunState>
{
    /// <summary>Null if the run does not exist.</summary>
    [Id(0)]
    public TrainingRunSpec? Spec { get; init; }

    [Id(1)]
    public TrainingRunPhase Phase { get; init; }

    [Id(2)]
    public int Attempt { get; init; }

    /// <summary>The lease under which the latest attempt started.</summary>
    [Id(3)]
    public string LeaseId { get; init; } = "";

    /// <summary>The most recent attempts, oldest first.</summary>
    [Id(4)]
    public IReadOnlyList<AttemptSnapshot> Attempts { get; init; } = [];

    /// <summary>Attempts that count against the limit, since the run was submitted or resumed.</summary>
    [Id(5)]
    public int FailedAttempts { get; init; }

    /// <summary>Attempts lost to silo failures or shutdowns since the run was submitted or resumed.</summary>
    [Id(6)]
    public int LostAttempts { get; init; }

    /// <summary>Retained checkpoints, ordered by step.</summary>
    [Id(7)]
    public IReadOnlyList<KeptCheckpoint> Checkpoints { get; init; } = [];

    /// <summary>Discarded checkpoints whose artifact references may not have been removed yet.</summary>
    [Id(8)]
    public IReadOnlyList<ArtifactId> Dropped { get; init; } = [];

    [Id(9)]
    public TrainingProgress? Progress { get; init; }

    /// <summary>The result to register; set only in the Registering phase.</summary>
    [Id(10)]
    public AttemptResult? Result { get; init; }

    [Id(11)]
    public IReadOnlyList<Evaluation> Evaluations { get; init; } = [];

    [Id(12)]
    public ModelVersionId? Version { get; init; }

    [Id(13)]
    public PromotionDecision? Promotion { get; init; }

    [Id(14)]
    public string? Error { get; init; }

    [Id(15)]
    public DateTimeOffset SubmittedAt { get; init; }

    [Id(16)]
    public DateTimeOffset? StartedAt { get; init; }

    [Id(17)]
    public DateTimeOffset? EndedAt { get; init; }

    [Id(18)]
    public double TrainingSeconds { get; init; }

    [Id(19)]
    public ArtifactId? Weights { get; init; }

    [Id(20)]
    public bool CancelRequested { get; init; }

    /// <summary>The sequence number of the latest event when this state was written.</summary>
    [Id(21)]
    public long Sequence { get; init; }

    [Id(22)]
    public IReadOnlyList<string> Notes { get; init; } = [];

    [Id(23)]
    public IReadOnlyList<TrainingWarning>? Warnings { get; init; }

    [Id(30)]
    public TrainingDiagnostics? Diagnostics { get; init; }

    /// <summary>The identities of the callers who started or resumed the run, directly or through a parent task.</summary>
    [Id(31)]
    public IReadOnlyList<string>? Initiators { get; init; }

    /// <summary>The state that a restore brings back; null unless the resource is in the trash.</summary>
    [Id(90)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TrainingRunState? Trashed { get; init; }

    [Id(170)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OnlineState? Online { get; init; }

    /// <summary>See <see cref="RunRestarts"/>.</summary>
    [Id(230)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRestarted { get; init; }

    long IWorkState<TrainingRunState>.Revision => Sequence;

    DateTimeOffset? IWorkState<TrainingRunState>.ExpiresAt => null;

    /// <summary>The lifecycle fields, which are stored individually, in the format of all releases.</summary>
    [JsonIgnore]
    public WorkStateMachine Course =>
        new()
        {
            Phase = (WorkPhase)Phase,
            Attempt = Attempt,
            LeaseId = LeaseId,
            Attempts = Attempts,
            FailedAttempts = FailedAttempts,
            LostAttempts = LostAttempts,
            CancelRequested = CancelRequested,
            Error = Error,
            SubmittedAt = SubmittedAt,
            StartedAt = StartedAt,
            EndedAt = EndedAt,
        };

    public TrainingRunState With(
        WorkStateMachine stateMachine,
        long revision,
        WorkProgress? progress,
        DateTimeOffset? expiresAt
    ) =>
        this with
        {
            Phase = (TrainingRunPhase)stateMachine.Phase,
            Attempt = stateMachine.Attempt,
            LeaseId = stateMachine.LeaseId,
            Attempts = stateMachine.Attempts,
            FailedAttempts = stateMachine.FailedAttempts,
            LostAttempts = stateMachine.LostAttempts,
            CancelRequested = stateMachine.CancelRequested,
            Error = stateMachine.Error,
            SubmittedAt = stateMachine.SubmittedAt,
            StartedAt = stateMachine.StartedAt,
            EndedAt = stateMachine.EndedAt,
            Sequence = revision,
        };
}
