using Orleans.Concurrency;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Federated;

/// <summary>A federated job, keyed by name. In each round, devices train and the server aggregates their updates.</summary>
[Alias("oml.IFederatedJobGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.FederatedJob)]
public interface IFederatedJobGrain : IGrainWithStringKey
{
    /// <summary>Submits the job; durable on return. Resubmitting the same spec yields the same job.</summary>
    /// <exception cref="InvalidInputException">The spec is invalid, or its model cannot be trained this way.</exception>
    /// <exception cref="NotFoundException">No such model version or dataset version.</exception>
    /// <exception cref="ConflictException">Another job has this name.</exception>
    [Alias("Submit")]
    Task<FederatedJobSnapshot> SubmitAsync(FederatedSpec spec, CancellationToken cancellationToken);

    /// <summary>Returns the job, or null if it does not exist.</summary>
    [ClientAccess(Permission.Read, ClientScope.Checked)]
    [Alias("Get")]
    Task<FederatedJobSnapshot?> GetAsync(CancellationToken cancellationToken);

    /// <summary>Waits until the job's revision differs from the given one, or for about 15 seconds. Returns the job, or null if it does not exist.</summary>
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

    /// <summary>Pauses the job after the open round ends.</summary>
    /// <exception cref="NotFoundException">No such job.</exception>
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
    /// <exception cref="NotFoundException">No such job.</exception>
    /// <exception cref="ConflictException">The job has succeeded.</exception>
    [ClientAccess(
        Permission.Train,
        ClientScope.Checked,
        Action = "federated.resume",
        Kind = "federated-job"
    )]
    [Alias("Resume")]
    Task<FederatedJobSnapshot> ResumeAsync(CancellationToken cancellationToken);

    /// <summary>Cancels the job, discards the open round and registers the latest weights as a version. Has no effect on a job that has ended.</summary>
    /// <exception cref="NotFoundException">No such job.</exception>
    [ClientAccess(
        Permission.Train,
        ClientScope.Checked,
        Action = "federated.cancel",
        Kind = "federated-job"
    )]
    [Alias("Cancel")]
    Task<FederatedJobSnapshot> CancelAsync(CancellationToken cancellationToken);

    /// <summary>Updates the job from the next round on. The model, strategy type and shared parameters cannot change, and the privacy budget cannot increase.</summary>
    /// <exception cref="InvalidInputException">The spec is invalid or changes an immutable setting.</exception>
    /// <exception cref="NotFoundException">No such job.</exception>
    /// <exception cref="ConflictException">The job does not have the expected revision, or has ended.</exception>
    [Alias("Change")]
    Task<FederatedJobSnapshot> ChangeAsync(
        FederatedSpec next,
        long expectedRevision,
        CancellationToken cancellationToken
    );
}
