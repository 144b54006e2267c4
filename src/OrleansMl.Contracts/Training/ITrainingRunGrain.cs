using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Training;

/// <summary>
/// A training run, whose ID is the grain key. Clients call this grain to submit the run and read its state. Compute slots call this grain
/// to report on a training attempt, and include the attempt's number in each call.
/// </summary>
[Alias("oml.ITrainingRunGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Task)]
public interface ITrainingRunGrain : IGrainWithStringKey
{
    /// <summary>
    /// Submits the run, and returns after the run has been stored durably and queued. Submitting the same spec again returns the existing
    /// run. Submitting a different spec under the same ID is an error.
    /// </summary>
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

    /// <summary>Cancels the run. Cancelling a run that has already ended has no effect.</summary>
    [ClientAccess(Permission.Train, ClientScope.Checked, Action = "run.cancel", Kind = "run")]
    [Alias("Cancel")]
    Task<TrainingRunSnapshot> CancelAsync(CancellationToken cancellationToken);

    /// <summary>Queues a failed or cancelled run again, so that it resumes from its last checkpoint.</summary>
    /// <exception cref="ConflictException">The run is neither failed nor cancelled.</exception>
    [ClientAccess(Permission.Train, ClientScope.Checked, Action = "run.resume", Kind = "run")]
    [Alias("Resume")]
    Task<TrainingRunSnapshot> ResumeAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Begins the run's next attempt after the pool has leased a compute slot to the run. Returns the attempt's assignment, or null if the
    /// run no longer needs a compute slot. Calling this method again with the same slot lease returns the same attempt.
    /// </summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("BeginAttempt")]
    Task<AttemptAssignment?> BeginAttemptAsync(
        string slot,
        string leaseId,
        CancellationToken cancellationToken
    );

    /// <summary>Reports an attempt's progress.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Report")]
    Task<AttemptDirective> ReportAsync(AttemptReport report, CancellationToken cancellationToken);

    /// <summary>Reports a checkpoint that is already in the artifact store. A result of <c>Continue</c> or <c>Cancel</c> means that the checkpoint was accepted.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("ReportCheckpoint")]
    Task<AttemptDirective> ReportCheckpointAsync(
        int attempt,
        CheckpointReference checkpoint,
        CancellationToken cancellationToken
    );

    /// <summary>Registers the attempt's final model. Sending the same result again has no effect.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Complete")]
    Task<AttemptDirective> CompleteAsync(AttemptResult result, CancellationToken cancellationToken);

    /// <summary>
    /// Registers an intermediate model version while the training attempt continues. Sending the same result again does not create another
    /// model version.
    /// </summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Publish")]
    Task<AttemptDirective> PublishAsync(AttemptResult result, CancellationToken cancellationToken);

    /// <summary>Reports that an attempt ended without a model. Depending on the outcome, the run is requeued, fails or is cancelled.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("EndAttempt")]
    Task EndAttemptAsync(AttemptEnd end, CancellationToken cancellationToken);
}
