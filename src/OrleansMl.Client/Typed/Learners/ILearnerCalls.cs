using OrleansMl.Contracts.Serving.Learners;

namespace OrleansMl.Client.Typed.Learners;

/// <summary>The calls of <see cref="ILearnerGrain"/> for one learner, over either transport.</summary>
internal interface ILearnerCalls
{
    Task PutAsync(LearnerSpec spec, CancellationToken token);

    Task<LearnerSnapshot> GetAsync(int top, CancellationToken token);

    Task<LearnResult> LearnAsync(
        string key,
        string id,
        ReadOnlyMemory<byte> row,
        CancellationToken token
    );

    Task<KeyPredictions> PredictAsync(
        string key,
        ReadOnlyMemory<byte>[] rows,
        bool explain,
        CancellationToken token
    );

    Task ResetAsync(string key, CancellationToken token);
}
