using System.Text.Json;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Comparisons;

/// <summary>Sums up one version's predictions on one slice. Not thread-safe.</summary>
/// <param name="maxScores">The most probabilities to keep for ROC AUC and PR AUC.</param>
internal sealed class VersionMetricsAccumulator(long maxScores)
{
    /// <summary>The metrics that sums over rows cannot give, with the names that comparisons have for them.</summary>
    private static readonly (string Training, string Compared)[] Areas =
    [
        (MetricNames.RocAuc, "rocAuc"),
        (MetricNames.PrAuc, "prAuc"),
    ];

    private QualityCounters _sums = QualityCounters.Empty;
    private QualityCounters _baseline = QualityCounters.Empty;
    private CategoryMetrics? _classes;
    private string? _positiveClass;

    /// <summary>The number of rows.</summary>
    public long Rows => _sums.Count;

    /// <summary>The positive class of two; null if no metric refers to one.</summary>
    public string? PositiveClass => Classes is null ? null : _positiveClass;

    /// <summary>The class metrics, unless they lack a row.</summary>
    private CategoryMetrics? Classes => _classes?.Confusion.Total == Rows ? _classes : null;

    public void Add(ScoredPrediction prediction)
    {
        _sums += prediction.Tally;
        _baseline += prediction.Baseline ?? QualityCounters.Empty;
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
        Named(
            _sums,
            Classes?.Compute(),
            [.. Areas, .. MetricNames.OfTwoClasses.Select(name => (name, name))]
        );

    /// <summary>Computes the metrics of the version's baseline on the same rows; empty when it has none.</summary>
    public Dictionary<string, double> BaselineMetrics()
    {
        if (_baseline.Count == 0)
            return [];

        // Every constant has the same areas, whichever class it predicts.
        var constant = OutputBaseline.OfClasses(new long[Classes?.Confusion.Classes ?? 0]);
        return Named(_baseline, Classes?.Compute(constant), Areas);
    }

    private static Dictionary<string, double> Named(
        QualityCounters sums,
        IReadOnlyDictionary<string, double>? more,
        (string Training, string Compared)[] names
    )
    {
        var metrics = QualityMeasures
            .Of(sums)
            .ToDictionary(
                metric => JsonNamingPolicy.CamelCase.ConvertName($"{metric.Measure}"),
                metric => metric.Value
            );
        foreach (var (training, compared) in names)
        {
            if (more is not null && more.TryGetValue(training, out var value))
                metrics[compared] = value;
        }
        return metrics;
    }
}
