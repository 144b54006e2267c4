using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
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
        MetricSums
    > _windows = [];
    private readonly Dictionary<
        (string Model, long Experiment, int Version),
        MetricSums
    > _experiments = [];

    /// <summary>The ID of a prediction that fails every write that includes it.</summary>
    public string? Unwritable { get; set; }

    public int Kept
    {
        get
        {
            lock (_gate)
                return _rows.Values.Count(row => row.Prediction is not null);
        }
    }

    public async Task<int> AddAsync(
        JoinContext context,
        IReadOnlyList<LoggedPrediction> predictions,
        CancellationToken cancellationToken
    )
    {
        if (predictions.Any(prediction => prediction.Id == Unwritable))
            throw new FormatException($"injected: {Unwritable} is unwritable");

        var model = context.Model;
        var joined = 0;
        await ApplyAsync(
            model,
            () =>
            {
                List<Pair> early = [];
                foreach (var prediction in predictions)
                {
                    var key = (model, prediction.Id, prediction.Row);
                    var (known, outcome) = _rows.GetValueOrDefault(key, Nothing);
                    if (known is not null)
                        continue;
                    _rows[key] = new Pair(prediction, outcome);
                    if (outcome is not null)
                        early.Add(_rows[key]);
                }
                joined = early.Count(pair => Count(context, pair.Prediction!, pair.Outcome!));
            }
        );
        return joined;
    }

    public async Task<JoinStatus[]> JoinAsync(
        JoinContext context,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        CancellationToken cancellationToken
    )
    {
        JoinStatus[] statuses = [];
        await ApplyAsync(
            context.Model,
            () => statuses = [.. outcomes.Select(outcome => Join(context, outcome))]
        );
        return statuses;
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
                        w.Key.Model == model
                        && w.Key.Seconds == seconds
                        && w.Key.Begin >= from
                        && w.Value.Rows > 0
                    )
                    .OrderBy(w => (w.Key.Begin, w.Key.Version, w.Key.Reference))
                    .Select(w => new QualityWindow(
                        w.Key.Version,
                        w.Key.Reference,
                        w.Key.Begin,
                        seconds,
                        w.Value.ToHistogram()
                    )),
            ]);
    }

    public Task<IReadOnlyDictionary<int, MetricSums>> ReadExperimentAsync(
        string model,
        long experiment,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
            return Task.FromResult<IReadOnlyDictionary<int, MetricSums>>(
                _experiments
                    .Where(arm => arm.Key.Model == model && arm.Key.Experiment == experiment)
                    .ToDictionary(arm => arm.Key.Version, arm => arm.Value.ToHistogram())
            );
    }

    public Task CountAsync(
        string model,
        QualityWindow window,
        CancellationToken cancellationToken
    ) =>
        ApplyAsync(
            model,
            () =>
                Change(
                    _windows,
                    (model, window.Begin, window.Seconds, window.Version, window.Reference),
                    sums => sums.Add(window.Tally)
                )
        );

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

    private JoinStatus Join(JoinContext context, GroundTruthOutcome outcome)
    {
        var key = (context.Model, outcome.Id, outcome.Row);
        var (prediction, known) = _rows.GetValueOrDefault(key, Nothing);
        if (known is not null)
            return JoinStatus.Repeated;
        if (prediction is not null)
            return Count(context, prediction, outcome) ? JoinStatus.Joined : JoinStatus.Unknown;
        if (!outcome.IsEarly)
            return JoinStatus.Unknown;

        _rows[key] = new Pair(null, outcome);
        return JoinStatus.Joined;
    }

    private bool Count(JoinContext context, LoggedPrediction prediction, GroundTruthOutcome outcome)
    {
        var evaluator = context.Evaluators[prediction.Version];
        var joined = new JoinedRow(prediction, outcome, context.Window);
        if (joined.Score(evaluator) is null)
            return false;

        _rows[(context.Model, prediction.Id, prediction.Row)] = new Pair(prediction, outcome)
        {
            Joined = joined,
        };
        List<JoinedRow> request = QualityChange.NeedsWholeRequest(evaluator)
            ?
            [
                .. _rows
                    .Where(row =>
                        row.Key.Model == context.Model && row.Value.Prediction?.Id == prediction.Id
                    )
                    .Select(row =>
                        row.Value.Joined ?? new JoinedRow(row.Value.Prediction!, null, null)
                    ),
            ]
            : [joined];
        foreach (var change in QualityChange.Of(evaluator, request, [joined]))
        {
            if (change.Window is { } window)
                Change(
                    _windows,
                    (context.Model, window.Begin, window.Seconds, change.Version, change.Reference),
                    change.ApplyTo
                );
            else
                Change(
                    _experiments,
                    (context.Model, prediction.Experiment, change.Version),
                    change.ApplyTo
                );
        }
        return true;
    }

    private static void Change<TKey>(
        Dictionary<TKey, MetricSums> stored,
        TKey key,
        Action<MetricSums> change
    )
        where TKey : notnull
    {
        var sums = stored.GetValueOrDefault(key) ?? new MetricSums();
        change(sums);
        stored[key] = sums.ToHistogram();
    }

    /// <summary>A prediction, its outcome, or both.</summary>
    private sealed record Pair(LoggedPrediction? Prediction, GroundTruthOutcome? Outcome)
    {
        public JoinedRow? Joined { get; init; }

        public DateTimeOffset At => Prediction?.At ?? Outcome!.At;
    }
}
