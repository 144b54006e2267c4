using Orleans.Concurrency;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;

namespace OrleansMl.Learners.Control;

/// <summary>Stateless, reentrant entry point to a topic's learners.</summary>
[GrainType("learner")]
[StatelessWorker]
[Reentrant]
internal sealed class LearnerGrain(ILearners learners, ILearnerKeys keys) : Grain, ILearnerGrain
{
    public Task PutAsync(string learner, LearnerSpec spec, CancellationToken cancellationToken) =>
        learners.PutAsync(IdOf(learner), spec, cancellationToken);

    public Task<LearnerSnapshot> GetAsync(
        string learner,
        int top,
        CancellationToken cancellationToken
    ) => learners.GetAsync(IdOf(learner), top, cancellationToken);

    public Task<LearnResult> LearnAsync(
        string learner,
        string key,
        string id,
        ReadOnlyMemory<byte> row,
        CancellationToken cancellationToken
    ) => keys.LearnAsync(IdOf(learner), key, id, row, cancellationToken);

    public Task<KeyPredictions> PredictAsync(
        string learner,
        string key,
        IReadOnlyList<ReadOnlyMemory<byte>> rows,
        bool explain,
        CancellationToken cancellationToken
    ) =>
        keys.PredictAsync(IdOf(learner), key, rows, explain, run: null, cancellationToken).AsTask();

    public Task ResetAsync(
        string learner,
        string key,
        string id,
        CancellationToken cancellationToken
    ) => keys.ResetAsync(IdOf(learner), key, id, cancellationToken);

    private GroupId IdOf(string learner) => new(this.GetPrimaryKeyString(), learner);
}
