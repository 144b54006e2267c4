using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Console.Training;

/// <summary>Decides which of a run's scores come first.</summary>
internal static class RunMetrics
{
    private const int MaxHeadlines = 4;

    /// <summary>Returns the evaluation that says most about new rows; null if there is none. As in a search, cross-validation comes first.</summary>
    public static Evaluation? MainOf(IReadOnlyList<Evaluation> evaluations) =>
        IndependentScores.Of(evaluations)
        ?? evaluations.MaxBy(evaluation =>
            Array.IndexOf(["train", "validation", "test", "cross_validation"], evaluation.Split)
        );

    /// <summary>Returns the few metrics that summarize an evaluation: with several outputs, the best-known one of each.</summary>
    public static IEnumerable<string> HeadlinesOf(Evaluation evaluation, TrainingConfig? config)
    {
        if (config is { Outputs.Count: > 1 })
            return config
                .Outputs.SelectMany(output => Present($"{output.Name}_").Take(1))
                .Take(MaxHeadlines);

        var hasF1 = evaluation.Metrics.ContainsKey(MetricNames.F1);
        return Present("")
            .Where(metric => !hasF1 || metric != MetricNames.MacroF1)
            .Take(MaxHeadlines);

        IEnumerable<string> Present(string prefix) =>
            evaluation
                .Metrics.Keys.Where(metric => metric.StartsWith(prefix, StringComparison.Ordinal))
                .Select(metric =>
                    (Name: metric, Rank: MetricCatalog.RankOf(metric[prefix.Length..]))
                )
                .Where(metric => metric.Rank < MetricCatalog.RankOf(MetricNames.Forgetting))
                .OrderBy(metric => metric.Rank)
                .Select(metric => metric.Name);
    }

    /// <summary>Whether the model has one output that is not a list of tags.</summary>
    public static bool HasOneHead(TrainingConfig config) =>
        config.Outputs is [{ Type: not FeatureType.Tags }];

    /// <summary>Returns a split's name for a sentence.</summary>
    public static string SplitName(string split) => split.Replace('_', '-');
}
