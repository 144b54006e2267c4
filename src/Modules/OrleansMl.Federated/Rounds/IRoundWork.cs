using OrleansMl.Federated.Submission;

namespace OrleansMl.Federated.Rounds;

/// <summary>
/// Runs long-running federated work on dedicated threads and reports to the job's <see cref="IFederatedRounds"/>. The job repeats its request
/// every few seconds until it gets a result; work in progress on this silo is not started twice.
/// </summary>
internal interface IRoundWork
{
    /// <summary>
    /// Starts preparing a job's initial model and returns immediately. Reports through <see cref="IFederatedRounds.PreparedAsync"/>, or
    /// <see cref="IFederatedRounds.RoundWorkFailedAsync"/> with round 0.
    /// </summary>
    void Prepare(PreparationSpec request);

    /// <summary>
    /// Starts computing a round's next weights and returns immediately. Reports through <see cref="IFederatedRounds.CombinedAsync"/> or
    /// <see cref="IFederatedRounds.RoundWorkFailedAsync"/>.
    /// </summary>
    void Combine(CombineRound request);

    /// <summary>Cancels a job's work in progress without reporting.</summary>
    void Abandon(string job);
}
