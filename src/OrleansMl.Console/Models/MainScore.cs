using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Console.Models;

/// <summary>The one score that stands for a version.</summary>
/// <param name="Evaluation">The evaluation that it comes from.</param>
public sealed record MainScore(string Metric, Evaluation Evaluation)
{
    private const double DominantShare = 0.75;

    private static readonly string[] Splits =
    [
        IndependentScores.Split,
        "test",
        "validation",
        "cross_validation",
        "train",
    ];

    /// <summary>The score.</summary>
    public double Value => Evaluation.Metrics[Metric];

    /// <summary>The score of a model that ignores its inputs; null if it was not measured.</summary>
    public double? Baseline =>
        Evaluation.Baseline.TryGetValue(Metric, out var score) ? score : null;

    /// <summary>Whether every output is significantly better than its baseline; null if that was not tested.</summary>
    public bool? BeatsBaseline =>
        Evaluation.BeatsBaseline.Count == 0
            ? null
            : Evaluation.BeatsBaseline.Values.All(beats => beats);

    /// <summary>The split and the metric in words, such as "test ROC AUC".</summary>
    public string Title => $"{Evaluation.Split.Replace('_', '-')} {MetricCatalog.WordsOf(Metric)}";

    /// <summary>Returns the score on the best held-out split; null if the version has no scores.</summary>
    public static MainScore? Of(ModelVersionSnapshot version)
    {
        ArgumentNullException.ThrowIfNull(version);
        return Of(version.Evaluations, ModelHistories.Of(version.Id.Name, [version]).Metric);
    }

    /// <summary>Returns the score on the best held-out split; null if there are no scores.</summary>
    /// <param name="evaluations">The scores by split.</param>
    /// <param name="usual">The metric that usually stands for such a model.</param>
    public static MainScore? Of(IReadOnlyList<Evaluation> evaluations, string usual)
    {
        var evaluation = Splits
            .SelectMany(split => evaluations.Where(each => each.Split == split))
            .FirstOrDefault(each => each.Metrics.Count > 0);
        if (evaluation is null)
            return null;

        // Accuracy says little when one class dominates.
        if (
            evaluation.Baseline.GetValueOrDefault(MetricNames.Accuracy) > DominantShare
            && evaluation.Metrics.ContainsKey(MetricNames.RocAuc)
        )
            return new(MetricNames.RocAuc, evaluation);

        string[] preferred =
        [
            MetricNames.MicroF1,
            MetricNames.Pinball,
            usual,
            .. evaluation
                .Metrics.Keys.OrderBy(metric => metric == MetricNames.Loss)
                .ThenBy(MetricCatalog.RankOf),
        ];
        return new(preferred.First(evaluation.Metrics.ContainsKey), evaluation);
    }
}
