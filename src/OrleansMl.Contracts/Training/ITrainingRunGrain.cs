using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Training;

/// <summary>A training run, keyed by id. Clients call it to submit and read the run; slots call it with the attempt number on each report.</summary>
[Alias("oml.ITrainingRunGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Task)]
public interface ITrainingRunGrain : IGrainWithStringKey
{
    /// <summary>Accepts the run, which is durable and queued when this returns. Repeating the spec returns the same run; a different spec is rejected.</summary>
    /// <exception cref="ConflictException">A run with this id has a different spec.</exception>
    /// <exception cref="OverloadedException">The queue is full.</exception>
    [Alias("Submit")]
    Task<TrainingRunSnapshot> SubmitAsync(
        TrainingRunSpec spec,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the run, or null if it does not exist.</summary>
    [ClientAccess(Permission.Read, ClientScope.Checked)]
    [Alias("Get")]
    Task<TrainingRunSnapshot?> GetAsync(CancellationToken cancellationToken);

    /// <summary>Streams the run's events, starting with its current state, until the run ends.</summary>
    [ClientAccess(Permission.Read, ClientScope.Checked)]
    [Alias("Watch")]
    IAsyncEnumerable<TrainingEvent> WatchAsync(CancellationToken cancellationToken);

    /// <summary>Cancels the run; has no effect on a run that has ended.</summary>
    [ClientAccess(Permission.Train, ClientScope.Checked, Action = "run.cancel", Kind = "run")]
    [Alias("Cancel")]
    Task<TrainingRunSnapshot> CancelAsync(CancellationToken cancellationToken);

    /// <summary>Queues a failed or cancelled run again, from its last checkpoint.</summary>
    /// <exception cref="ConflictException">The run is neither failed nor cancelled.</exception>
    [ClientAccess(Permission.Train, ClientScope.Checked, Action = "run.resume", Kind = "run")]
    [Alias("Resume")]
    Task<TrainingRunSnapshot> ResumeAsync(CancellationToken cancellationToken);

    /// <summary>Begins the next attempt after the pool has leased a slot. Returns the assignment, or null if the run no longer needs a slot. Repeating a lease returns the same attempt.</summary>
    [Alias("BeginAttempt")]
    Task<AttemptAssignment?> BeginAttemptAsync(
        string slot,
        string leaseId,
        CancellationToken cancellationToken
    );

    /// <summary>Reports an attempt's progress.</summary>
    [Alias("Report")]
    Task<AttemptDirective> ReportAsync(AttemptReport report, CancellationToken cancellationToken);

    /// <summary>Reports a checkpoint that is already in the artifact store. It was accepted if this returns Continue or Cancel.</summary>
    [Alias("ReportCheckpoint")]
    Task<AttemptDirective> ReportCheckpointAsync(
        int attempt,
        CheckpointReference checkpoint,
        CancellationToken cancellationToken
    );

    /// <summary>Registers the attempt's final model. Repeating the result has no effect.</summary>
    [Alias("Complete")]
    Task<AttemptDirective> CompleteAsync(AttemptResult result, CancellationToken cancellationToken);

    /// <summary>Registers an intermediate version while the attempt continues. Repeating the result does not create another version.</summary>
    [Alias("Publish")]
    Task<AttemptDirective> PublishAsync(AttemptResult result, CancellationToken cancellationToken);

    /// <summary>Reports that an attempt ended without a model. Depending on the outcome, the run is requeued, fails or is cancelled.</summary>
    [Alias("EndAttempt")]
    Task EndAttemptAsync(AttemptEnd end, CancellationToken cancellationToken);
}
