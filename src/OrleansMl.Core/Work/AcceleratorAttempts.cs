using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Work;

/// <summary>Marks and recognizes attempts that ended because their slot's accelerator failed.</summary>
/// <remarks>
/// Such an attempt is stored as <see cref="AttemptOutcome.HandedOver"/> with a prefix in its error. The HTTP API shows outcomes, and
/// clients fail on one that they do not know.
/// </remarks>
public static class AcceleratorAttempts
{
    /// <summary>The number of accelerator errors that fails a task, since the task itself is then the likely cause.</summary>
    public const int Limit = 5;

    private const string Prefix = "Device error: ";

    /// <summary>Returns the error text of an attempt whose accelerator failed.</summary>
    public static string Describe(string reason) => Prefix + reason;

    /// <summary>Returns whether an attempt ended with an accelerator error.</summary>
    public static bool Matches(AttemptOutcome outcome, string? error) =>
        outcome is AttemptOutcome.HandedOver
        && error?.StartsWith(Prefix, StringComparison.Ordinal) == true;

    /// <summary>Returns the slot of each accelerator error since the task was submitted or resumed.</summary>
    public static IReadOnlyList<string> SlotsOf(WorkStateMachine task)
    {
        ArgumentNullException.ThrowIfNull(task);
        return
        [
            .. task
                .Attempts.TakeLast(task.FailedAttempts + task.LostAttempts)
                .Where(attempt => Matches(attempt.Outcome, attempt.Error))
                .Select(attempt => attempt.Slot),
        ];
    }
}
