using OrleansMl.Services.Federated.Submission;

namespace OrleansMl.Services.Federated.Rounds;

/// <summary>
/// A silo's long work for jobs, on threads of its own. It tells the job's <see cref="IFederatedRounds"/> how it went. The job
/// asks again every few seconds until it has heard: what is under way here isn't begun twice.
/// </summary>
internal interface IRoundWork
{
    /// <summary>Begins to read a job's start and returns at once; ends in <see cref="IFederatedRounds.PreparedAsync"/>, or in <see cref="IFederatedRounds.RoundWorkFailedAsync"/> for round 0.</summary>
    void Prepare(PreparationSpec ask);

    /// <summary>Begins to make a round's next weights and returns at once; ends in <see cref="IFederatedRounds.CombinedAsync"/> or <see cref="IFederatedRounds.RoundWorkFailedAsync"/>.</summary>
    void Combine(CombineRound ask);

    /// <summary>Gives up what is under way for a job; nothing is reported.</summary>
    void Abandon(string job);
}
