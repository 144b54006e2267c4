using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Learners.Control;

/// <summary>The operations on a learner's keys, which <see cref="ILearnerGrain"/> describes. Thread-safe.</summary>
public interface ILearnerKeys
{
    Task<KeySnapshot> GetAsync(GroupId learner, string key, CancellationToken cancellationToken);

    Task<LearnResult> LearnAsync(
        GroupId learner,
        string key,
        string id,
        ReadOnlyMemory<byte> row,
        CancellationToken cancellationToken
    );

    /// <param name="run">Runs the shared model with the caller's limits; null runs it directly.</param>
    ValueTask<KeyPredictions> PredictAsync(
        GroupId learner,
        string key,
        IReadOnlyList<ReadOnlyMemory<byte>> rows,
        bool explain,
        Func<InferenceRoute, InferenceRequest, ValueTask<InferenceResponse>>? run,
        CancellationToken cancellationToken
    );

    Task ResetAsync(GroupId learner, string key, string id, CancellationToken cancellationToken);
}
