using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Orleans.Concurrency;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Federated;

/// <summary>A federated job, keyed by name. In each round, devices train and the server aggregates their updates.</summary>
[Alias("oml.IFederatedJobGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.FederatedJob)]
public interface IFederatedJobGrain : IGrainWithStringKey
{
    /// <summary>
    /// For silos only: stores a spec that was resolved from a definition. To submit a job, use <see cref="IFederationGrain"/>. Submitting the
    /// same spec again returns the existing job.
    /// </summary>
    /// <exception cref="InvalidInputException">The spec is invalid, or its model cannot be trained with the given federated settings.</exception>
    /// <exception cref="NotFoundException">A model version or dataset version that the spec refers to does not exist.</exception>
    /// <exception cref="ConflictException">Another job has this name.</exception>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Submit")]
    Task<FederatedJobSnapshot> SubmitAsync(FederatedSpec spec, CancellationToken cancellationToken);

    /// <summary>Returns the job, or null if it does not exist.</summary>
    [ClientAccess(Permission.Read, ClientScope.Checked)]
    [Alias("Get")]
    Task<FederatedJobSnapshot?> GetAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Waits up to about 15 seconds for the job to change. In <c>seen</c>, pass the last revision number that you received. Returns the
    /// job's current state, or null if the job does not exist.
    /// </summary>
    [AlwaysInterleave]
    [ClientAccess(Permission.Read, ClientScope.Checked)]
    [Alias("Wait")]
    Task<FederatedJobSnapshot?> WaitAsync(long seen, CancellationToken cancellationToken);

    /// <summary>Returns finished rounds in order, starting at the given round number. <paramref name="limit"/> (1 to 1,000) is the maximum number of rounds to return.</summary>
    [ClientAccess(Permission.Read, ClientScope.Checked)]
    [Alias("GetHistory")]
    Task<IReadOnlyList<RoundRecord>> GetHistoryAsync(
        int fromRound,
        int limit,
        CancellationToken cancellationToken
    );

    /// <summary>Pauses the job after the current round ends.</summary>
    /// <exception cref="NotFoundException">The job does not exist.</exception>
    /// <exception cref="ConflictException">The job has ended.</exception>
    [ClientAccess(
        Permission.Train,
        ClientScope.Checked,
        Action = "federated.pause",
        Kind = "federated-job"
    )]
    [Alias("Pause")]
    Task<FederatedJobSnapshot> PauseAsync(CancellationToken cancellationToken);

    /// <summary>Resumes a paused, failed or cancelled job from its latest weights.</summary>
    /// <exception cref="NotFoundException">The job does not exist.</exception>
    /// <exception cref="ConflictException">The job has already succeeded, so there is nothing to resume.</exception>
    [ClientAccess(
        Permission.Train,
        ClientScope.Checked,
        Action = "federated.resume",
        Kind = "federated-job"
    )]
    [Alias("Resume")]
    Task<FederatedJobSnapshot> ResumeAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Cancels the job, discards the round in progress and registers the latest weights as a model version. Cancelling a job that has
    /// already ended has no effect.
    /// </summary>
    /// <exception cref="NotFoundException">The job does not exist.</exception>
    [ClientAccess(
        Permission.Train,
        ClientScope.Checked,
        Action = "federated.cancel",
        Kind = "federated-job"
    )]
    [Alias("Cancel")]
    Task<FederatedJobSnapshot> CancelAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Changes the job's settings, starting with the next round. You cannot change a job's model, its strategy type or which parameters the
    /// devices share. You cannot increase a job's privacy budget.
    /// </summary>
    /// <exception cref="InvalidInputException">The spec is invalid or changes an immutable setting.</exception>
    /// <exception cref="NotFoundException">The job does not exist.</exception>
    /// <exception cref="ConflictException">The job does not have the expected revision, or has ended.</exception>
    [Alias("Change")]
    Task<FederatedJobSnapshot> ChangeAsync(
        FederatedSpec next,
        long expectedRevision,
        CancellationToken cancellationToken
    );
}
