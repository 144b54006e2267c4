using System.Text.Json;
using OrleansMl.Client.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;

namespace OrleansMl.Client.Typed.Learners;

/// <inheritdoc cref="ILearnerCalls"/>
internal sealed class HttpLearnerCalls(ILearnerClient client) : ILearnerCalls
{
    public Task PutAsync(LearnerSpec spec, CancellationToken token) => client.PutAsync(spec, token);

    public Task<LearnerSnapshot> GetAsync(int top, CancellationToken token) =>
        client.GetAsync(top, token);

    public Task<LearnResult> LearnAsync(
        string key,
        string id,
        ReadOnlyMemory<byte> row,
        CancellationToken token
    ) => client.LearnAsync(key, JsonElement.Parse(row.Span), id, token);

    public Task<KeyPredictions> PredictAsync(
        string key,
        ReadOnlyMemory<byte>[] rows,
        bool explain,
        CancellationToken token
    ) =>
        client.PredictAsync(
            key,
            Array.ConvertAll(rows, row => JsonElement.Parse(row.Span)),
            explain,
            token
        );

    public Task ResetAsync(string key, CancellationToken token) => client.ResetAsync(key, token);
}
