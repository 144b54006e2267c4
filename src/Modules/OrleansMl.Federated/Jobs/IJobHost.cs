using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Jobs;

/// <summary>The storage and timers of a <see cref="RoundStateMachine"/>.</summary>
internal interface IJobHost
{
    string Job { get; }

    FederatedJobState State { get; }

    /// <summary>Whether the job's catalog row is out of date and may be written again.</summary>
    bool IsPublishDue { get; }

    /// <summary>Persists the state and notifies waiters.</summary>
    Task CommitAsync(FederatedJobState next);

    /// <summary>Persists the open round's eligible devices. The revision stays, because an enrolment is no change of the job.</summary>
    Task CommitEligibleAsync(IReadOnlyList<int> sets, long population);

    Task PublishAsync();

    /// <summary>Releases the dataset of a job that has ended, and schedules the deletion of its updates.</summary>
    Task ReleaseAsync(FederatedSpec spec);

    void StopTimer();
}
