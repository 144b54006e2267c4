using OrleansMl.Contracts.Training;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>A task's interface for the pool and for the silo that runs an attempt.</summary>
[Alias("oml.IWorkItem")]
internal interface IWorkItem : IGrainWithStringKey
{
    /// <summary>Starts the next attempt and returns its inputs, or null if none is needed. Idempotent for the same lease.</summary>
    [Alias("Begin")]
    Task<WorkStart?> BeginAsync(
        IReadOnlyList<string> slots,
        string leaseId,
        CancellationToken cancellationToken
    );

    /// <summary>Reports progress. The checkpoint and file are durable when this returns <see cref="AttemptDirective.Continue"/>.</summary>
    [Alias("Report")]
    Task<AttemptDirective> ReportAsync(WorkReport report, CancellationToken cancellationToken);

    /// <summary>Reports that an attempt succeeded. Idempotent.</summary>
    [Alias("Complete")]
    Task<AttemptDirective> CompleteAsync(
        int attempt,
        string result,
        CancellationToken cancellationToken
    );

    /// <summary>Reports that an attempt ended without a result. The task is requeued, failed or cancelled.</summary>
    [Alias("EndAttempt")]
    Task EndAttemptAsync(AttemptEnd end, CancellationToken cancellationToken);

    /// <summary>Finishes operations interrupted by a silo failure. Returns the task's status, or null if it does not exist.</summary>
    [Alias("Repair")]
    Task<WorkStatus?> RepairAsync(CancellationToken cancellationToken);
}
