using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Cli.Training;

/// <summary>A run's latest progress, speed and metrics.</summary>
internal sealed class RunProgressSummary
{
    private static readonly string[] Headlines =
    [
        .. TaskRegistry.Headlines,
        "accuracy",
        "roc_auc",
        "rmse",
        "matched",
    ];

    private TrainingProgress? _progress;
    private IReadOnlyDictionary<string, double> _step = new Dictionary<string, double>();
    private IReadOnlyDictionary<string, double> _validation = new Dictionary<string, double>();

    public void Add(TrainingEvent e)
    {
        _progress = e.Run.Progress ?? _progress;
        foreach (var point in e.Points)
        {
            if (point.Series == "step")
                _step = point.Values;
            else if (point.Series == "validation")
                _validation = point.Values;
        }
    }

    public override string ToString()
    {
        if (_progress?.Preparation is { } preparation)
            return preparation;

        var parts = new List<string>();
        if (_progress is { Epochs: > 0 } progress)
            parts.Add($"epoch {progress.Epoch}/{progress.Epochs}");
        foreach (var metric in new[] { "loss", "accuracy", "matched" })
        {
            if (_step.TryGetValue(metric, out var value))
                parts.Add($"{metric} {value:0.000}");
        }

        // A run with its own loss has none of the usual metrics.
        var shown = Headlines.Where(_validation.ContainsKey).ToList();
        parts.AddRange(
            (shown.Count > 0 ? shown : TextFormat.OrderMetrics(_validation.Keys).Take(2)).Select(
                metric => $"validation {metric} {_validation[metric]:0.000}"
            )
        );

        if (_progress is { ExamplesPerSecond: > 0 } speed)
            parts.Add($"{TextFormat.Count((long)speed.ExamplesPerSecond)} examples/s");
        return string.Join(", ", parts);
    }
}
