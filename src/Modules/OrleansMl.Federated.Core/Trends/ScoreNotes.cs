using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Federated.Core.Trends;

/// <summary>Reports that an evaluated model is no better than a constant, or than the job's start.</summary>
/// <param name="isNoisy">Whether the scores have privacy noise, which alone must not cause a note.</param>
internal sealed class ScoreNotes(Evaluation evaluation, bool isNoisy)
{
    /// <summary>A model that has removed less than a thousandth of a loss is no better.</summary>
    private const double MinLossRatio = 0.999;

    private const double MinInformativeRocAuc = 0.6;

    private readonly IReadOnlyList<string> _metrics = LossMetrics.Of(evaluation.Metrics);

    /// <param name="start">The metrics of the initial weights on the same examples, or null.</param>
    public IEnumerable<string> Find(IReadOnlyDictionary<string, double>? start)
    {
        if (IsNoBetterThan(evaluation.Baseline))
        {
            var scores = Describe(evaluation.Baseline, "a constant");
            yield return evaluation.Metrics.GetValueOrDefault(MetricNames.RocAuc)
                is > MinInformativeRocAuc
                    and var area
                ? $"The model's probabilities are no better than a constant ({scores}), although it ranks the examples better (roc_auc {area:0.###})."
                : $"The model is no better than a constant ({scores}).";
        }

        if (start is not null && IsNoBetterThan(start) && !IsMoreAccurateThan(start))
            yield return $"The model is no better than the job's start ({Describe(start, "the start")}).";
    }

    private bool IsNoBetterThan(IReadOnlyDictionary<string, double> reference) =>
        _metrics.All(metric =>
            reference.TryGetValue(metric, out var other) && IsNoBetter(metric, other)
        );

    private bool IsNoBetter(string metric, double reference)
    {
        var value = isNoisy
            ? evaluation.ConfidenceIntervals[metric].Low
            : evaluation.Metrics[metric];
        return !double.IsFinite(value)
            || LossMetrics.Ratio(metric, value, reference) >= MinLossRatio;
    }

    private bool IsMoreAccurateThan(IReadOnlyDictionary<string, double> reference) =>
        reference.TryGetValue(MetricNames.Accuracy, out var accuracy)
        && evaluation.Metrics.GetValueOrDefault(MetricNames.Accuracy) > accuracy;

    private string Describe(IReadOnlyDictionary<string, double> reference, string name)
    {
        var metric = _metrics[0];
        return $"{metric} {evaluation.Metrics[metric]:G4} on {evaluation.Examples:N0} examples, and {reference[metric]:G4} for {name}";
    }
}
