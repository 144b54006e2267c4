using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;

namespace OrleansMl.Hosting.Training;

/// <summary>The supervisor's reason for ending an attempt early.</summary>
/// <param name="Outcome">The outcome reported to the run.</param>
/// <param name="Error">The user-facing message.</param>
/// <param name="MustReport">Whether the run is told at all: a stale attempt has nothing to say.</param>
internal sealed record AttemptVerdict(AttemptOutcome Outcome, string Error, bool MustReport = true)
{
    /// <summary>The cause that the worker reported, if the verdict comes from it.</summary>
    private WorkerFailed? Reported { get; init; }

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
        new(AttemptOutcome.HandedOver, AcceleratorAttempts.Describe(reason));

    /// <summary>
    /// Classifies a worker's failure, for runs and tasks alike. Only invalid input is the user's fault and ends the retries. Memory,
    /// disks and networks differ between slots and over time, so another attempt may succeed.
    /// </summary>
    public static AttemptVerdict Of(WorkerFailed failed) =>
        (
            failed.Kind switch
            {
                WorkerFailureKind.InvalidInput => new(AttemptOutcome.InvalidInput, failed.Message),
                WorkerFailureKind.OutOfMemory => new(AttemptOutcome.OutOfMemory, failed.Message),
                WorkerFailureKind.DiskFull => new(AttemptOutcome.HandedOver, failed.Message),
                WorkerFailureKind.DeviceError => DeviceError(failed.Message),
                _ => new AttemptVerdict(AttemptOutcome.Error, failed.Message),
            }
        ) with
        {
            Reported = failed,
        };

    /// <summary>Returns the exception that ends a task's attempt with this verdict.</summary>
    public Exception ToException() =>
        Reported?.Kind switch
        {
            WorkerFailureKind.InvalidInput => new InvalidInputException(Error),
            WorkerFailureKind.DiskFull => DiskSpace.Full(new IOException(Error)),
            WorkerFailureKind.DeviceError => new AcceleratorFailureException(Reported.Message),
            _ => new InvalidOperationException(Error),
        };
}
