using System.Collections.Concurrent;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Services.Monitoring;

/// <summary>
/// The requests in this silo's <see cref="PredictionLog"/>. A request is added before its response is sent, and removed after it is stored.
/// So a prediction that is first missed here and then in the store does not exist. Thread-safe.
/// </summary>
internal sealed class PendingPredictions
{
    private readonly ConcurrentDictionary<(string Model, PredictionId Id), int> _rows = new();

    public void Add(string model, PredictionId id, int rows) => _rows[(model, id)] = rows;

    public void Remove(string model, PredictionId id) => _rows.TryRemove((model, id), out _);

    /// <summary>Returns a request's number of rows; 0 if it is not pending.</summary>
    public int CountRows(string model, PredictionId id) => _rows.GetValueOrDefault((model, id));
}
