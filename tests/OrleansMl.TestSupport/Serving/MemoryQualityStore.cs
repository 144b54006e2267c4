using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.TestSupport.Serving;

/// <summary>In-memory predictions and outcomes with fault injection.</summary>
public sealed class MemoryQualityStore(FaultPlan faults) : IQualityStore
{
    private static readonly Pair Nothing = new(null, null);
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Model, string Id, int Row), Pair> _rows = [];
    private readonly Dictionary<
        (string Model, long Begin, int Seconds, int Version, string Reference),
        QualityCounters
    > _windows = [];

    public int Kept
    {
        get
        {
            lock (_gate)
                return _rows.Values.Count(row => row.Prediction is not null);
        }
    }

    public async Task<int> AddAsync(
        string model,
        IReadOnlyList<LoggedPrediction> predictions,
        long begin,
        int seconds,
        CancellationToken cancellationToken
    )
    {
        var joined = 0;
        await ApplyAsync(
            model,
            () =>
            {
                foreach (var prediction in predictions)
                {
                    var key = (model, prediction.Id, prediction.Row);
                    var (known, outcome) = _rows.GetValueOrDefault(key, Nothing);
                    if (known is not null)
                        continue;
                    _rows[key] = new Pair(prediction, outcome);
                    if (outcome is not null && Count(model, begin, seconds, prediction, outcome))
                        joined++;
                }
            }
        );
        return joined;
    }

    public async Task<JoinResult> JoinAsync(
        string model,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        long begin,
        int seconds,
        DateTimeOffset young,
        CancellationToken cancellationToken
    )
    {
        var (joined, repeated, unknown) = (0, 0, 0);
        await ApplyAsync(
            model,
            () =>
            {
                foreach (var outcome in outcomes)
                {
                    var key = (model, outcome.Id, outcome.Row);
                    var (prediction, known) = _rows.GetValueOrDefault(key, Nothing);
                    if (known is not null)
                        repeated++;
                    else if (
                        prediction is null
                            ? outcome.At >= young
                            : Count(model, begin, seconds, prediction, outcome)
                    )
                    {
                        _rows[key] = new Pair(prediction, outcome);
                        joined++;
                    }
                    else
                        unknown++;
                }
            }
        );
        return new JoinResult
        {
            Joined = joined,
            Repeated = repeated,
            Unknown = unknown,
        };
    }

    public Task<IReadOnlyList<QualityWindow>> ReadAsync(
        string model,
        long from,
        int seconds,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
            return Task.FromResult<IReadOnlyList<QualityWindow>>([
                .. _windows
                    .Where(w =>
                        w.Key.Model == model && w.Key.Seconds == seconds && w.Key.Begin >= from
                    )
                    .OrderBy(w => (w.Key.Begin, w.Key.Version, w.Key.Reference))
                    .Select(w => new QualityWindow(
                        w.Key.Version,
                        w.Key.Reference,
                        w.Key.Begin,
                        seconds,
                        w.Value
                    )),
            ]);
    }

    public Task ForgetAsync(
        string model,
        DateTimeOffset before,
        int keep,
        long windowsBefore,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
        {
            foreach (
                var (key, _) in _rows
                    .Where(row => row.Key.Model == model)
                    .OrderByDescending(row => row.Value.At)
                    .Where((row, newer) => newer >= keep || row.Value.At < before)
                    .ToList()
            )
                _rows.Remove(key);
            foreach (var key in _windows.Keys)
                if (key.Model == model && key.Begin < windowsBefore)
                    _windows.Remove(key);
        }
        return Task.CompletedTask;
    }

    private Task ApplyAsync(string model, Action change) =>
        faults.ApplyAsync(
            $"quality {model}",
            () =>
            {
                lock (_gate)
                    change();
                return Task.CompletedTask;
            }
        );

    private bool Count(
        string model,
        long begin,
        int seconds,
        LoggedPrediction prediction,
        GroundTruthOutcome outcome
    )
    {
        if (QualityCounters.Of(prediction.Value, outcome.Label, outcome.Actual) is not { } tally)
            return false;
        var key = (model, begin, seconds, prediction.Version, prediction.Reference);
        _windows[key] = _windows.GetValueOrDefault(key, QualityCounters.Empty) + tally;
        return true;
    }

    /// <summary>A prediction, its outcome, or both.</summary>
    private sealed record Pair(LoggedPrediction? Prediction, GroundTruthOutcome? Outcome)
    {
        public DateTimeOffset At => Prediction?.At ?? Outcome!.At;
    }
}
