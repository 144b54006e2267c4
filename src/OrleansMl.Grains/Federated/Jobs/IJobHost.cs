namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>What a job's steps need from the grain that runs them.</summary>
internal interface IJobHost
{
    string Job { get; }

    FederatedJobState State { get; }

    /// <summary>Persists the state and notifies waiters.</summary>
    Task CommitAsync(FederatedJobState next);

    /// <summary>Runs the step that the state requires. Failures are retried by the next tick or activation.</summary>
    Task AdvanceAsync(CancellationToken cancellationToken);
}
