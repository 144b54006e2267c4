using OrleansMl.Contracts.Serving.Learners;

namespace OrleansMl.Client.Typed.Learners;

/// <inheritdoc cref="ILearnerCalls"/>
internal sealed class GrainLearnerCalls(ILearnerGrain grain, string name) : ILearnerCalls
{
    public Task PutAsync(LearnerSpec spec, CancellationToken token) =>
        CallAsync(() => grain.PutAsync(name, spec, token), token);

    public Task<LearnerSnapshot> GetAsync(int top, CancellationToken token) =>
        GrainCalls.CallAsync(() => grain.GetAsync(name, top, token), token);

    public Task<LearnResult> LearnAsync(
        string key,
        string id,
        ReadOnlyMemory<byte> row,
        CancellationToken token
    ) => GrainCalls.CallAsync(() => grain.LearnAsync(name, key, id, row, token), token);

    public Task<KeyPredictions> PredictAsync(
        string key,
        ReadOnlyMemory<byte>[] rows,
        bool explain,
        CancellationToken token
    ) => GrainCalls.CallAsync(() => grain.PredictAsync(name, key, rows, explain, token), token);

    public Task ResetAsync(string key, CancellationToken token)
    {
        var id = CommandId.New(TimeProvider.System);
        return CallAsync(() => grain.ResetAsync(name, key, id, token), token);
    }

    private static Task<bool> CallAsync(Func<Task> call, CancellationToken token) =>
        GrainCalls.CallAsync(
            async () =>
            {
                await call();
                return true;
            },
            token
        );
}
