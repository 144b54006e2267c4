using System.Collections.Concurrent;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Services.Monitoring;

/// <summary>
/// The requests in this silo's <see cref="PredictionLog"/>. A request is added before its response is sent, and removed after it is stored.
/// So a prediction that is first missed here and then in the store does not exist. Thread-safe.
/// </summary>
internal sealed class PendingPredictions
{
    private readonly ConcurrentDictionary<(string Model, PredictionId Id), bool> _requests = new();

    public void Add(string model, PredictionId id) => _requests[(model, id)] = true;

    public void Remove(string model, PredictionId id) => _requests.TryRemove((model, id), out _);

    public bool Contains(string model, PredictionId id) => _requests.ContainsKey((model, id));
}
