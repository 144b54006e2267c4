using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Serving.Schedules;

namespace OrleansMl.Console.Schedules;

/// <summary>The outcome of a batch schedule's firing. The firing only records that its job was submitted; the job has the result.</summary>
/// <param name="Firing">The firing.</param>
/// <param name="Job">Its job; null if there is none, or it is no longer retained.</param>
internal sealed record FiringStatus(ScheduleFiring Firing, InferenceJobSummary? Job)
{
    /// <summary>The reason why the firing or its job did not succeed.</summary>
    public string? Error => Job?.Error ?? Firing.Error;

    /// <summary>Whether the firing or its job failed.</summary>
    public bool HasFailed => State.Kind == "bad";

    /// <summary>The outcome in a word or two, and its color.</summary>
    public (string Text, string Kind) State =>
        Firing.Outcome switch
        {
            _ when Job is not null => Of(Job.Phase),
            FiringOutcome.Started => ("submitted", ""),
            FiringOutcome.Failed => ("failed to start", "bad"),
            FiringOutcome.Overlapped => ("skipped", "warn"),
            FiringOutcome.Missed when Firing.Count > 1 => (
                $"missed {DisplayFormat.Count(Firing.Count)} times",
                "warn"
            ),
            FiringOutcome.Missed => ("missed", "warn"),
            _ => (DisplayFormat.Words(Firing.Outcome), "busy"),
        };

    /// <summary>Returns the text and color of a scoring job's phase.</summary>
    public static (string Text, string Kind) Of(InferenceJobPhase phase) =>
        phase switch
        {
            InferenceJobPhase.Queued => ("queued", "warn"),
            InferenceJobPhase.Running => ("running", "busy"),
            InferenceJobPhase.Succeeded or InferenceJobPhase.Expired => ("succeeded", "good"),
            InferenceJobPhase.Failed => ("failed", "bad"),
            _ => (DisplayFormat.Words(phase), ""),
        };
}
