using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Core.Work;

/// <summary>
/// The state machine shared by all kinds of task: the phase, the numbered attempts, and which attempt may still write. Immutable:
/// each transition returns a new state.
/// </summary>
public sealed record WorkStateMachine
{
    /// <summary>The reason of a handover by which an online run shares its slot. Such an attempt does not count as lost.</summary>
    public const string Yielded = "The run gave its slot to waiting work, and resumes afterwards.";

    /// <summary>The reason of a handover by which an online run loads other weights. It does not count as lost either.</summary>
    public const string Continued = "The run continues from the version that is served now.";

    private const int MaxErrorLength = 4_000;
    private const int MaxLogLines = 50;
    private const int MaxLogLineLength = 500;

    // Older attempts keep their outcome and error, but not the worker's log.
    private const int AttemptsWithLog = 3;

    /// <summary>The current phase.</summary>
    public WorkPhase Phase { get; init; }

    /// <summary>The number of the latest attempt, which is also its fencing token; 0 before the first attempt.</summary>
    public int Attempt { get; init; }

    /// <summary>The lease of the latest attempt; empty once the attempt has ended.</summary>
    public string LeaseId { get; init; } = "";

    /// <summary>The most recent attempts, oldest first.</summary>
    public IReadOnlyList<AttemptSnapshot> Attempts { get; init; } = [];

    /// <summary>The number of failed attempts since the task was submitted or resumed.</summary>
    public int FailedAttempts { get; init; }

    /// <summary>The number of attempts interrupted by a silo failure or hand-over since the task was submitted or resumed.</summary>
    public int LostAttempts { get; init; }

    /// <summary>Whether cancellation was requested.</summary>
    public bool CancelRequested { get; init; }

    /// <summary>The error message of a failed task.</summary>
    public string? Error { get; init; }

    /// <summary>The error code of a failed task.</summary>
    public string? ErrorCode { get; init; }

    /// <summary>The <see cref="Contracts.InvalidInputException.Cause"/> of a failed task.</summary>
    public string? ErrorCause { get; init; }

    /// <summary>When the task was submitted.</summary>
    public DateTimeOffset SubmittedAt { get; init; }

    /// <summary>When the first attempt started.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When the task ended.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Whether the task has ended.</summary>
    public bool IsEnded => HasEnded(Phase);

    /// <summary>Whether the current attempt should continue or cancel.</summary>
    public AttemptDirective Directive =>
        CancelRequested ? AttemptDirective.Cancel : AttemptDirective.Continue;

    /// <summary>Returns whether a phase is terminal.</summary>
    public static bool HasEnded(WorkPhase phase) => phase >= WorkPhase.Succeeded;

    /// <summary>Checks the fencing token. Returns null if the attempt may write, and otherwise the directive that stops it.</summary>
    public AttemptDirective? RejectIfStale(int attempt)
    {
        if (attempt != Attempt || SubmittedAt == default)
            return AttemptDirective.Stale;

        return Phase switch
        {
            WorkPhase.Running => null,
            WorkPhase.Cancelled => AttemptDirective.Cancel,
            _ => AttemptDirective.Stale,
        };
    }

    /// <summary>Starts the next attempt.</summary>
    /// <param name="slot">The slot that runs the attempt.</param>
    /// <param name="leaseId">The attempt's lease.</param>
    /// <param name="fromStep">The step of the checkpoint from which the attempt resumes.</param>
    /// <param name="limits">Limits the number of attempts kept in the history.</param>
    /// <param name="now">The current time.</param>
    public WorkStateMachine Begin(
        string slot,
        string leaseId,
        long fromStep,
        WorkLimits limits,
        DateTimeOffset now
    )
    {
        ArgumentNullException.ThrowIfNull(limits);
        return TransitionTo(WorkPhase.Running) with
        {
            Attempt = Attempt + 1,
            LeaseId = leaseId,
            StartedAt = StartedAt ?? now,
            Attempts =
            [
                .. Attempts.Skip(Math.Max(0, Attempts.Count - limits.AttemptsKept + 1)),
                new AttemptSnapshot
                {
                    Number = Attempt + 1,
                    Slot = slot,
                    StartedAt = now,
                    FromStep = fromStep,
                },
            ],
        };
    }

    /// <summary>Records that the current attempt succeeded.</summary>
    /// <param name="next">Succeeded, or Registering if the result still has to be registered.</param>
    /// <param name="now">The current time.</param>
    public WorkStateMachine Complete(WorkPhase next, DateTimeOffset now) =>
        (HasEnded(next) ? End(next, null, now) : TransitionTo(next)) with
        {
            LeaseId = "",
            CancelRequested = false,
            Attempts = RecordOutcome(
                new AttemptEnd { Attempt = Attempt, Outcome = AttemptOutcome.Succeeded },
                now
            ),
        };

    /// <summary>Records an attempt that ended without a result. The task is then queued again, failed or cancelled.</summary>
    public WorkStateMachine Close(AttemptEnd end, WorkLimits limits, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(end);
        ArgumentNullException.ThrowIfNull(limits);
        if (end.Outcome is AttemptOutcome.Running or AttemptOutcome.Succeeded)
            throw new ArgumentOutOfRangeException(
                nameof(end),
                end.Outcome,
                "The outcome must not be 'Running' or 'Succeeded', because the Close method is only for attempts that ended unsuccessfully."
            );

        var closed = this with
        {
            LeaseId = "",
            Attempts = RecordOutcome(end, now),
            FailedAttempts = FailedAttempts + (IsFailure(end.Outcome) ? 1 : 0),
            LostAttempts =
                LostAttempts
                + (
                    end.Outcome is AttemptOutcome.LeaseLost or AttemptOutcome.HandedOver
                    && end.Error != Yielded
                    && end.Error != Continued
                        ? 1
                        : 0
                ),
        };
        if (CancelRequested || end.Outcome is AttemptOutcome.Cancelled)
            return closed.End(WorkPhase.Cancelled, null, now);

        if (closed.GetFinalError(end, limits) is not { } error)
            return closed.TransitionTo(WorkPhase.Queued);

        return closed.End(WorkPhase.Failed, Truncate(error, MaxErrorLength), now) with
        {
            ErrorCode = end.Code,
            ErrorCause = end.Cause,
        };
    }

    /// <summary>Ends the task in the given phase.</summary>
    public WorkStateMachine End(WorkPhase phase, string? error, DateTimeOffset now) =>
        TransitionTo(phase) with
        {
            Error = error,
            EndedAt = now,
        };

    /// <summary>Cancels a queued task immediately, or requests cancellation of a running one. Has no effect in other phases.</summary>
    public WorkStateMachine Cancel(DateTimeOffset now) =>
        Phase switch
        {
            WorkPhase.Queued => End(WorkPhase.Cancelled, null, now),
            WorkPhase.Running => this with { CancelRequested = true },
            _ => this,
        };

    /// <summary>Queues a failed or cancelled task again and resets its attempt counters.</summary>
    public WorkStateMachine Resume() =>
        TransitionTo(WorkPhase.Queued) with
        {
            FailedAttempts = 0,
            LostAttempts = 0,
            CancelRequested = false,
            Error = null,
            ErrorCode = null,
            ErrorCause = null,
            EndedAt = null,
        };

    private static bool IsFailure(AttemptOutcome outcome) =>
        outcome
            is AttemptOutcome.Error
                or AttemptOutcome.Crashed
                or AttemptOutcome.Hung
                or AttemptOutcome.OutOfMemory;

    /// <summary>Returns the error that fails the task, or null if the task should be retried.</summary>
    private string? GetFinalError(AttemptEnd end, WorkLimits limits)
    {
        if (end.Outcome is AttemptOutcome.InvalidInput || end.Code == WorkError.CodeFailed)
            return end.Error;

        if (FailedAttempts >= limits.MaxAttempts)
        {
            if (limits.MaxAttempts == 1)
                return end.Error;
            return $"{FailedAttempts} of {limits.MaxAttempts} attempts failed. Last error ({end.Outcome}): {end.Error}";
        }

        if (AcceleratorAttempts.SlotsOf(this).Count >= AcceleratorAttempts.Limit)
            return $"{AcceleratorAttempts.Limit} attempts ended with a device error, so the task is no longer retried. The task itself may be causing these errors. Check the slots with 'oml status', then resume the task. Last error: {end.Error}";

        if (LostAttempts >= limits.MaxLostAttempts)
            return $"{LostAttempts} attempts were lost because their silos failed or left the cluster, so the task is no longer retried. Last error ({end.Outcome}): {end.Error}";

        return null;
    }

    private WorkStateMachine TransitionTo(WorkPhase next)
    {
        var isAllowed = (Phase, next) switch
        {
            (WorkPhase.Queued, WorkPhase.Running or WorkPhase.Cancelled) => true,
            (WorkPhase.Running, WorkPhase.Registering or WorkPhase.Succeeded) => true,
            (WorkPhase.Running, WorkPhase.Queued or WorkPhase.Cancelled) => true,
            (WorkPhase.Registering, WorkPhase.Succeeded) => true,
            (WorkPhase.Failed or WorkPhase.Cancelled, WorkPhase.Queued) => true,
            _ => next is WorkPhase.Failed && !IsEnded,
        };
        if (!isAllowed)
            throw new InvalidOperationException(
                $"A task cannot move from phase {Phase} to {next}."
            );

        return this with
        {
            Phase = next,
        };
    }

    /// <summary>Returns the attempt history with this outcome recorded and the logs of older attempts dropped.</summary>
    private List<AttemptSnapshot> RecordOutcome(AttemptEnd end, DateTimeOffset now)
    {
        List<AttemptSnapshot> attempts = [];
        for (var i = 0; i < Attempts.Count; i++)
        {
            var attempt = Attempts[i];
            if (attempt.Number == end.Attempt)
                attempt = attempt with
                {
                    Outcome = end.Outcome,
                    EndedAt = now,
                    Error = end.Error.Length == 0 ? null : Truncate(end.Error, MaxErrorLength),
                    LogTail =
                    [
                        .. end
                            .LogTail.TakeLast(MaxLogLines)
                            .Select(line => Truncate(line, MaxLogLineLength)),
                    ],
                };
            else if (i < Attempts.Count - AttemptsWithLog && attempt.LogTail.Count > 0)
                attempt = attempt with { LogTail = [] };
            attempts.Add(attempt);
        }
        return attempts;
    }

    private static string Truncate(string text, int length) =>
        text.Length <= length ? text : text[..length];
}
