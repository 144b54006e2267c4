using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Console.Training;

/// <summary>Decides which of a run's scores come first, and what they are called.</summary>
internal static class RunMetrics
{
    private const int MaxHeadlines = 4;

    private static readonly string[] Order =
    [
        MetricNames.MicroF1,
        MetricNames.MicroPrecision,
        MetricNames.MicroRecall,
        MetricNames.Matched,
        MetricNames.Perplexity,
        MetricNames.EntityF1,
        MetricNames.EntityPrecision,
        MetricNames.EntityRecall,
        MetricNames.MeanIou,
        MetricNames.PixelAccuracy,
        MetricNames.Pinball,
        MetricNames.Covered,
        MetricNames.RocAuc,
        MetricNames.Accuracy,
        MetricNames.F1,
        MetricNames.MacroF1,
        MetricNames.LogLoss,
        MetricNames.PrAuc,
        MetricNames.RootMeanSquaredError,
        MetricNames.MeanAbsoluteError,
        MetricNames.R2,
        MetricNames.Precision,
        MetricNames.Recall,
        MetricNames.MacroPrecision,
        MetricNames.MacroRecall,
        MetricNames.Loss,
    ];

    /// <summary>Returns a metric's position among the most informative ones; those of single outputs or tags come last.</summary>
    public static int RankOf(string metric) =>
        Array.IndexOf(Order, metric) is >= 0 and var rank ? rank : Order.Length;

    /// <summary>Returns the evaluation that says most about new rows; null if there is none. As in a search, cross-validation comes first.</summary>
    public static Evaluation? MainOf(IReadOnlyList<Evaluation> evaluations) =>
        evaluations.MaxBy(evaluation =>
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
            Order
                .Where(metric => metric != MetricNames.Loss)
                .Select(metric => prefix + metric)
                .Where(evaluation.Metrics.ContainsKey);
    }

    /// <summary>Whether the model has one output that is not a list of tags.</summary>
    public static bool HasOneHead(TrainingConfig config) =>
        config.Outputs is [{ Type: not FeatureType.Tags }];

    /// <summary>Returns a metric's name for a heading.</summary>
    public static string Title(string metric) =>
        metric switch
        {
            MetricNames.R2 => "R²",
            _ => string.Join(
                ' ',
                metric
                    .Split('_')
                    .Select(word =>
                        word is "roc" or "auc" or "pr" or "f1" or "rmse" or "mae"
                            ? word.ToUpperInvariant()
                            : word
                    )
            ),
        };

    /// <summary>Returns a split's name for a sentence.</summary>
    public static string SplitName(string split) => split.Replace('_', '-');
}
