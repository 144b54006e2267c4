using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.TestSupport.Serving;

/// <summary>In-memory predictions and outcomes with fault injection.</summary>
public sealed class MemoryQualityStore(FaultPlan faults) : IQualityStore
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Model, string Id, int Row), Pair> _rows = [];
    private readonly Dictionary<(string Model, SumsKey Key), MetricSums> _sums = [];

    /// <summary>The ID of a prediction that fails every write that includes it.</summary>
    public string? Unwritable { get; set; }

    public int Kept
    {
        get
        {
            lock (_gate)
                return _rows.Count;
        }
    }

    public Task AddAsync(
        string model,
        int windowSeconds,
        IReadOnlyList<LoggedPrediction> predictions,
        CancellationToken cancellationToken
    ) =>
        predictions.Any(prediction => prediction.Id == Unwritable)
            ? throw new FormatException($"injected: {Unwritable} is unwritable")
            : ApplyAsync(model, () =>
            {
                foreach (var prediction in predictions)
                {
                    if (_rows.TryAdd((model, prediction.Id, prediction.Row), new(prediction, null)))
                        Apply(model, QualityChange.OfPredictions([prediction], windowSeconds));
                }
            });

    public async Task<JoinStatus[]> JoinAsync(
        JoinContext context,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        CancellationToken cancellationToken
    )
    {
        JoinStatus[] statuses = [];
        await ApplyAsync(context.Model, () =>
            statuses = [.. outcomes.Select(outcome => Join(context, outcome))]
        );
        return statuses;
    }

    public Task<IReadOnlyList<QualityWindow>> ReadAsync(
        string model,
        long from,
        int seconds,
        CancellationToken cancellationToken
    ) => ReadWindows(model, SumsKind.Arrival, from, seconds);

    public Task<IReadOnlyList<QualityWindow>> ReadByPredictionAsync(
        string model,
        long from,
        int seconds,
        CancellationToken cancellationToken
    ) => ReadWindows(model, SumsKind.Prediction, from, seconds);

    public Task<IReadOnlyDictionary<int, MetricSums>> ReadExperimentAsync(
        string model,
        long experiment,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<IReadOnlyDictionary<int, MetricSums>>(
            Read(model, SumsKind.Experiment)
                .Where(each => each.Key.Period == experiment)
                .ToDictionary(each => each.Key.Version, each => each.Sums)
        );

    public Task<IReadOnlyList<StepSums>> ReadStepsAsync(
        string model,
        long experiment,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<IReadOnlyList<StepSums>>([
            .. Read(model, SumsKind.Step)
                .Where(each => each.Key.Period == experiment)
                .Select(each => new StepSums(each.Key.Part, each.Key.Version, each.Sums)),
        ]);

    public Task CountAsync(
        string model,
        QualityWindow window,
        CancellationToken cancellationToken
    ) => ApplyAsync(model, () => Apply(model, QualityChange.OfWindow(window)));

    public Task ForgetByPredictionAsync(
        string model,
        long before,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
            Forget(model, SumsKind.Prediction, before);
        return Task.CompletedTask;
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
                    .OrderByDescending(row => row.Value.Prediction.At)
                    .Where((row, newer) => newer >= keep || row.Value.Prediction.At < before)
                    .ToList()
            )
                _rows.Remove(key);
            Forget(model, SumsKind.Arrival, windowsBefore);
        }
        return Task.CompletedTask;
    }

    private Task ApplyAsync(string model, Action change) =>
        faults.ApplyAsync($"quality {model}", () =>
        {
            lock (_gate)
                change();
            return Task.CompletedTask;
        });

    private JoinStatus Join(JoinContext context, GroundTruthOutcome outcome)
    {
        if (!_rows.TryGetValue((context.Model, outcome.Id, outcome.Row), out var pair))
            return JoinStatus.Unknown;

        var evaluator = context.Evaluators[pair.Prediction.Version];
        if (pair.Outcome is null)
        {
            var joined = new JoinedRow(pair.Prediction, outcome, context.Window);
            if (joined.Score(evaluator) is null)
                return JoinStatus.Unknown;

            Replace(context, joined.WithoutOutcome(), joined);
            return JoinStatus.Joined;
        }

        var differs =
            (pair.Outcome.Label, pair.Outcome.Actual, pair.Outcome.Query)
            != (outcome.Label, outcome.Actual, outcome.Query);
        var corrected =
            outcome.IsCorrection && differs && pair.Joined is { } counted
                ? counted with
                {
                    Outcome = outcome,
                }
                : null;
        if (corrected?.Score(evaluator) is null)
            return JoinStatus.Repeated;

        Replace(context, pair.Joined!, corrected);
        return JoinStatus.Corrected;
    }

    private static string? SharedUnitOf(JoinedRow? row) =>
        row is null
            ? null
            : row.Prediction.ForecastUnit
                ?? TableQueries.FindUnit(row.Prediction, row.Outcome?.Query);

    private void Replace(JoinContext context, JoinedRow before, JoinedRow after)
    {
        var prediction = after.Prediction;
        var evaluator = context.Evaluators[prediction.Version];
        List<JoinedRow> stored =
        [
            .. _rows
                .Where(row =>
                    evaluator.Unit is not EvaluationUnit.Row && row.Key.Model == context.Model
                )
                .Select(row => row.Value)
                .Where(row =>
                    SharedUnitOf(after) is { } unit
                        ? SharedUnitOf(row.Joined) == unit
                        : row.Prediction.Id == prediction.Id
                )
                .Select(row => row.Joined ?? new JoinedRow(row.Prediction, null, null)),
        ];
        List<(JoinedRow, JoinedRow)> changed = [(before, after)];
        var isRepeat =
            prediction.ForecastUnit is not null
            && QualityChange.RemoveRepeats(stored, changed).Count > 0;
        _rows[(context.Model, prediction.Id, prediction.Row)] = new Pair(prediction, after.Outcome)
        {
            Joined = isRepeat ? null : after,
        };
        Apply(context.Model, QualityChange.Of(evaluator, stored, changed));
    }

    private void Apply(string model, IEnumerable<QualityChange> changes)
    {
        foreach (var change in changes)
        {
            var sums = _sums.GetValueOrDefault((model, change.Key)) ?? new MetricSums();
            change.ApplyTo(sums);
            _sums[(model, change.Key)] = sums.ToHistogram();
        }
    }

    private void Forget(string model, SumsKind kind, long before)
    {
        foreach (
            var key in _sums.Keys.Where(each =>
                each.Model == model && each.Key.Kind == kind && each.Key.Period < before
            )
        )
            _sums.Remove(key);
    }

    private List<(SumsKey Key, MetricSums Sums)> Read(string model, SumsKind kind)
    {
        lock (_gate)
            return
            [
                .. _sums
                    .Where(each =>
                        each.Key.Model == model
                        && each.Key.Key.Kind == kind
                        && OutcomeSums.CountPredictions(each.Value) > 0
                    )
                    .Select(each => (each.Key.Key, Sums: each.Value.ToHistogram()))
                    .OrderBy(each =>
                        (each.Key.Period, each.Key.Part, each.Key.Version, each.Key.Reference)
                    ),
            ];
    }

    private Task<IReadOnlyList<QualityWindow>> ReadWindows(
        string model,
        SumsKind kind,
        long from,
        int seconds
    ) =>
        Task.FromResult<IReadOnlyList<QualityWindow>>([
            .. Read(model, kind)
                .Where(each => each.Key.Part == seconds && each.Key.Period >= from)
                .Select(each => new QualityWindow(
                    each.Key.Version,
                    each.Key.Reference,
                    each.Key.Period,
                    seconds,
                    each.Sums
                )),
        ]);

    /// <summary>A prediction with its outcome, if it has one.</summary>
    private sealed record Pair(LoggedPrediction Prediction, GroundTruthOutcome? Outcome)
    {
        public JoinedRow? Joined { get; init; }
    }
}
