using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Regression;

namespace OrleansMl.Core.Comparisons;

/// <summary>Collects one version's predictions on one slice. Not thread-safe.</summary>
/// <param name="maxScores">The most probabilities to keep for a classifier's ROC AUC and PR AUC.</param>
internal sealed class VersionMetricsAccumulator(TaskEvaluator evaluator, long maxScores)
{
    private static readonly string[] Areas = [MetricNames.RocAuc, MetricNames.PrAuc];
    private static readonly string[] OfSeveralClasses =
    [
        MetricNames.MacroF1,
        MetricNames.MacroPrecision,
        MetricNames.MacroRecall,
    ];

    private readonly MetricSums _sums = new();
    private readonly MetricSums _baselineSums = new();
    private readonly UnitScores _baseline = new(evaluator);
    private CategoryMetrics? _classes;
    private string? _positiveClass;
    private WeightedVariance _targets;

    /// <summary>The rows; null if the evaluator needs only their sums.</summary>
    public UnitScores? Scores { get; } = evaluator is IRowLosses ? null : new(evaluator);

    /// <summary>The statistics of all rows.</summary>
    public MetricSums Sums => Scores?.Sums ?? _sums;

    public TaskEvaluator Evaluator => evaluator;

    /// <summary>The number of rows.</summary>
    public long Rows => Scores?.Rows.Count ?? _sums.Rows;

    /// <summary>The positive class of two; null if no metric refers to one.</summary>
    public string? PositiveClass => Classes is null ? null : _positiveClass;

    /// <summary>The class metrics, unless they lack a row.</summary>
    private CategoryMetrics? Classes => _classes?.Confusion.Total == Rows ? _classes : null;

    public void Add(ScoredPrediction prediction)
    {
        if (Scores is not null)
        {
            Scores.Add(prediction.Row);
            if ((prediction.Baseline ?? evaluator.ToBaseline(prediction.Row)) is { } row)
                _baseline.Add(row);
            return;
        }

        evaluator.Add(_sums, prediction.Row);
        if (prediction.Baseline is { } constant)
            evaluator.Add(_baselineSums, constant);
        if (evaluator is RegressionEvaluator && prediction.Row.Weight is { } weight)
            _targets = _targets.Add(RegressionEvaluator.TargetOf(prediction.Row), weight);
        if (prediction.Outcome is not { } outcome)
            return;

        _positiveClass ??= outcome.PositiveLabel;
        _classes ??= new CategoryMetrics(outcome.Probabilities.Length, maxScores)
        {
            Positive = outcome.Positive,
        };
        _classes.Add(outcome.Probabilities, [outcome.Predicted], [outcome.Target]);
    }

    /// <summary>Computes the version's metrics.</summary>
    public Dictionary<string, double> Metrics() =>
        Scores?.Compute()
        ?? Combine(
            _sums,
            Classes?.Compute(),
            [
                .. Areas,
                .. Classes?.Confusion.Classes > 2 ? OfSeveralClasses : MetricNames.OfTwoClasses,
            ]
        );

    /// <summary>Computes the metrics of the version's baseline on the same rows; empty when it has none.</summary>
    public Dictionary<string, double> BaselineMetrics()
    {
        if (_baselineSums.Rows == 0)
            return _baseline.Compute();

        // Every constant has the same areas, whichever class it predicts.
        var constant = OutputBaseline.OfClasses(new long[Classes?.Confusion.Classes ?? 0]);
        return Combine(_baselineSums, Classes?.Compute(constant), Areas);
    }

    private Dictionary<string, double> Combine(
        MetricSums sums,
        IReadOnlyDictionary<string, double>? ofClasses,
        string[] names
    )
    {
        var metrics = evaluator.Compute(sums);

        // The sums do not give the spread of weighted targets.
        if (_targets.Weight > 0 && metrics.Remove(MetricNames.R2) && _targets.Value > 0)
            metrics[MetricNames.R2] =
                1 - (sums[TaskEvaluator.SquaredError].Estimate()!.Value.Value / _targets.Value);
        foreach (var name in names)
        {
            if (ofClasses is not null && ofClasses.TryGetValue(name, out var value))
                metrics[name] = value;
        }

        return ComparedMetrics.ToWire(metrics);
    }
}
