using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Scoring;

/// <summary>Persistent state of a scoring job. Collections are replaced, never mutated.</summary>
[GenerateSerializer]
[Alias("oml.InferenceJobState")]
internal sealed record InferenceJobState : IWorkState<InferenceJobState>
{
    /// <summary>Null if the job does not exist.</summary>
    [Id(0)]
    public InferenceJobSpec? Spec { get; init; }

    [Id(1)]
    public InferenceJobPhase Phase { get; init; }

    [Id(2)]
    public long Revision { get; init; }

    [Id(3)]
    public int Attempt { get; init; }

    [Id(4)]
    public string Silo { get; init; } = "";

    [Id(5)]
    public int FailedAttempts { get; init; }

    [Id(6)]
    public IReadOnlyList<JobChunk> Chunks { get; init; } = [];

    /// <summary>Rows completed before the latest attempt.</summary>
    [Id(7)]
    public long RowsBefore { get; init; }

    [Id(8)]
    public ArtifactId? Result { get; init; }

    [Id(9)]
    public DatasetVersionId? ResultDataset { get; init; }

    [Id(10)]
    public string? Error { get; init; }

    [Id(11)]
    public bool CancelRequested { get; init; }

    [Id(12)]
    public DateTimeOffset SubmittedAt { get; init; }

    [Id(13)]
    public DateTimeOffset? StartedAt { get; init; }

    [Id(14)]
    public DateTimeOffset? EndedAt { get; init; }

    [Id(15)]
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>When the newest chunk was recorded.</summary>
    [Id(16)]
    public DateTimeOffset? ChunkAt { get; init; }

    [Id(17)]
    public JobNotes? Notes { get; init; }

    /// <summary>The lease of the running attempt. Empty if there is none.</summary>
    [Id(18)]
    public string LeaseId { get; init; } = "";

    [Id(19)]
    public int LostAttempts { get; init; }

    [Id(20)]
    public IReadOnlyList<AttemptSnapshot> Attempts { get; init; } = [];

    /// <summary>The state that a restore brings back; null unless the resource is in the trash.</summary>
    [Id(90)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public InferenceJobState? Trashed { get; init; }

    [JsonIgnore]
    public WorkStateMachine Course =>
        new()
        {
            Phase = Phase switch
            {
                InferenceJobPhase.Queued => WorkPhase.Queued,
                InferenceJobPhase.Running => WorkPhase.Running,
                InferenceJobPhase.Failed => WorkPhase.Failed,
                InferenceJobPhase.Cancelled => WorkPhase.Cancelled,
                _ => WorkPhase.Succeeded,
            },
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

    public InferenceJobState With(
        WorkStateMachine stateMachine,
        long revision,
        WorkProgress? progress,
        DateTimeOffset? expiresAt
    )
    {
        var next = this with
        {
            Phase =
                Phase is InferenceJobPhase.Expired
                    ? Phase
                    : Enum.Parse<InferenceJobPhase>(stateMachine.Phase.ToString()),
            Revision = revision,
            Attempt = stateMachine.Attempt,
            LeaseId = stateMachine.LeaseId,
            Attempts = stateMachine.Attempts,
            FailedAttempts = stateMachine.FailedAttempts,
            LostAttempts = stateMachine.LostAttempts,
            CancelRequested = stateMachine.CancelRequested,
            Error = stateMachine.Error ?? GetErrorDuringRetry(stateMachine),
            SubmittedAt = stateMachine.SubmittedAt,
            EndedAt = stateMachine.EndedAt,
            ExpiresAt = expiresAt,
        };

        if (stateMachine.Attempt == Attempt || stateMachine.Attempts is not [.., var newAttempt])
            return next;
        return next with
        {
            Silo = newAttempt.Slot.Split('/')[0],
            StartedAt = newAttempt.StartedAt,
            ChunkAt = null,
            RowsBefore = RowsOf(Chunks),
        };
    }

    /// <summary>Counts the rows of the given chunks, including rows without a prediction.</summary>
    public static long RowsOf(IEnumerable<JobChunk> chunks) =>
        chunks.Sum(chunk => chunk.Rows + chunk.Unanswered);

    /// <summary>Returns the last attempt error, so that users can see it while the job is being retried.</summary>
    private static string? GetErrorDuringRetry(WorkStateMachine stateMachine)
    {
        if (stateMachine.IsEnded)
            return null;
        return stateMachine
            .Attempts.LastOrDefault(attempt => attempt.Outcome is AttemptOutcome.Error)
            ?.Error;
    }
}
