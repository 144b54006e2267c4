using OrleansMl.Contracts.Training;
using OrleansMl.Core.Work;

namespace OrleansMl.Hosting.Training;

/// <summary>The supervisor's reason for ending an attempt early.</summary>
/// <param name="Outcome">The outcome reported to the run.</param>
/// <param name="Error">The user-facing message.</param>
/// <param name="MustReport">Whether the run is told at all: a stale attempt has nothing to say.</param>
internal sealed record AttemptVerdict(AttemptOutcome Outcome, string Error, bool MustReport = true)
{
    /// <summary>A newer attempt holds the run.</summary>
    public static AttemptVerdict Stale { get; } =
        new(AttemptOutcome.LeaseLost, "A newer attempt has taken over the run.", MustReport: false);

    /// <summary>The run was cancelled.</summary>
    public static AttemptVerdict Cancelled { get; } =
        new(AttemptOutcome.Cancelled, "Cancelled on request.");

    /// <summary>The silo left before the worker had begun or ended.</summary>
    public static AttemptVerdict SiloLeft { get; } =
        new(
            AttemptOutcome.LeaseLost,
            "The silo left the cluster before the worker wrote a checkpoint."
        );

    /// <summary>The slot's device failed. The run resumes on another slot, and the attempt does not count as a failure.</summary>
    public static AttemptVerdict DeviceError(string reason) =>
        new(AttemptOutcome.HandedOver, DeviceErrors.Describe(reason));
}
