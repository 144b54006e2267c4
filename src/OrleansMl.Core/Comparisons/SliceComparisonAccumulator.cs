using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Comparisons;

/// <summary>Sums up two models' predictions for the same rows. Not thread-safe.</summary>
/// <param name="name">The slice's name.</param>
/// <param name="maxScores">The most probabilities to keep per model. The default is small because there may be hundreds of slices.</param>
internal sealed class SliceComparisonAccumulator(string name, long maxScores = 1024 * 1024)
{
    private readonly PairedLossDifferences _rowGains = new();
    private readonly List<RowKey?> _keys = [];
    private VersionMetricsAccumulator? _model;
    private VersionMetricsAccumulator? _other;
    private string? _rowLoss;

    /// <exception cref="InvalidInputException">One version predicts a class and the other a number.</exception>
    public void Add(ScoredPrediction model, ScoredPrediction? other)
    {
        _model ??= new(model.Evaluator, maxScores);
        _model.Add(model);
        if (_model.Scores is not null)
            _keys.Add(model.Key);
        if (other is not { } compared)
            return;
        if (model.Evaluator.GetType() != compared.Evaluator.GetType())
            throw new InvalidInputException(
                "Cannot compare the versions: one predicts classes and the other predicts numbers."
            );

        // A paired test needs the same units on both sides, even if two tokenizers disagree on which queries are equal.
        _other ??= new(compared.Evaluator, maxScores);
        _other.Add(compared with { Row = compared.Row with { Unit = model.Row.Unit } });
        if (model.Evaluator is not IRowLosses losses)
            return;

        var (gain, loss) = losses.Compare(model.Row, compared.Row);
        _rowGains.Add(gain, model.Key, model.Row.Weight ?? 1);
        _rowLoss ??= loss;
    }

    public SliceScore ToScore()
    {
        var metric = _other is null
            ? null
            : _model?.Evaluator.ChooseMetric(_model.Sums, _other.Sums);
        var (gains, loss) = CompareUnits(metric) ?? (_rowGains, _rowLoss);
        var (noise, pValue) = gains.Test();
        return new()
        {
            Slice = name,
            Rows = _model?.Rows ?? 0,
            Metrics = _model?.Metrics() ?? [],
            Margins = _other is null ? EstimateMargins() : null,
            PositiveClass = _model?.PositiveClass,
            Against = _other?.Metrics() ?? [],
            Baseline = _model?.BaselineMetrics() ?? [],
            Gain = gains.Mean,
            Loss = loss,
            DecidingMetric = metric is null ? null : ComparedMetrics.ToWire(metric.Name),
            Noise = noise,
            PValue = pValue,
        };
    }

    /// <summary>Pairs the versions over the independent units; null if the rows were not kept, or define no deciding metric.</summary>
    private (PairedLossDifferences Gains, string? Loss)? CompareUnits(MetricInfo? metric)
    {
        if (_model?.Scores is not { } own || _other?.Scores is not { } other || metric is null)
            return null;

        var words = MetricCatalog.WordsOf(metric.Name);
        return (
            WithKeys(own.GainsOver(other, metric), own),
            metric.IsLowerBetter ? words : $"1 − {words}"
        );
    }

    // A version's losses are its differences from a perfect one.
    private Dictionary<string, double>? EstimateMargins() =>
        _model?.Scores is { } scores
        && scores.Evaluator.ChooseMetric(scores.Sums) is { } metric
        && WithKeys(scores.Losses(metric), scores).Test().Noise is { } margin
            ? new() { [metric.Name] = margin }
            : null;

    /// <summary>Gives each unit's value the group and the time of its first row.</summary>
    private PairedLossDifferences WithKeys(double[] values, UnitScores scores)
    {
        var differences = new PairedLossDifferences();
        foreach (var (value, rows) in values.Zip(scores.Units()))
        {
            if (double.IsFinite(value))
                differences.Add(value, _keys[rows[0]]);
        }

        return differences;
    }
}
