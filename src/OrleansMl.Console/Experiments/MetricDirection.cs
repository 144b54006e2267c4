using System.Text.RegularExpressions;
using OrleansMl.Contracts.Experiments;

namespace OrleansMl.Console.Experiments;

/// <summary>Tells from a metric's name whether more of it is better. Tracking does not record that.</summary>
internal static partial class MetricDirection
{
    private static readonly HashSet<string> Higher = Words(
        "acc accuracy ap auc auprc auroc bleu dice f1 iou kappa map matched mcc miou mrr ndcg precision r2 recall reward rouge sensitivity specificity"
    );

    private static readonly HashSet<string> Lower = Words(
        "brier cer crossentropy deviance err error forgetting latency logloss loss mae mape mlogloss mse msle nll off perplexity pinball ppl rmse rmsle smape wer"
    );

    // With one of these, the metric is something about a score, and not the score.
    private static readonly HashSet<string> Neutral = Words(
        "change coef count delta diff difference drop gap improvement norm rank ratio reduction scale std stddev stderr threshold time var variance weight"
    );

    /// <summary>Returns null if the name does not say.</summary>
    public static bool? HigherIsBetter(string metric)
    {
        var words = Word().Matches(metric).Select(word => word.Value.ToLowerInvariant()).ToList();

        // The measure comes last: test_error_accuracy is the accuracy of an output named "error".
        var measure = words.FindLast(word => Higher.Contains(word) || Lower.Contains(word));
        if (words.Exists(Neutral.Contains))
            return null;

        // scikit-learn's scorers, as in mean_test_score, are always higher for a better model.
        if (measure is null)
            return words is [.., "test" or "cv" or "train" or "training", "score"] ? true : null;

        // scikit-learn negates its losses, as in neg_log_loss.
        return Higher.Contains(measure) || words.Contains("neg");
    }

    /// <summary>Returns the runs that have a finite value of a metric, best first; none if the metric's direction is unknown.</summary>
    public static List<ExperimentRun> Rank(IEnumerable<ExperimentRun> runs, string metric) =>
        HigherIsBetter(metric) is { } higher
            ?
            [
                .. runs.Where(run =>
                        double.IsFinite(run.Metrics.GetValueOrDefault(metric, double.NaN))
                    )
                    .OrderBy(run => higher ? -run.Metrics[metric] : run.Metrics[metric]),
            ]
            : [];

    /// <summary>Returns the best value of a metric; null if its direction is unknown or no run is worse than another.</summary>
    public static double? Best(IEnumerable<ExperimentRun> runs, string metric) =>
        Rank(runs, metric) is [var best, .., var worst]
        && best.Metrics[metric] != worst.Metrics[metric]
            ? best.Metrics[metric]
            : null;

    private static HashSet<string> Words(string words) => [.. words.Split(' ')];

    [GeneratedRegex("[A-Z]+[a-z]*[0-9]*|[a-z]+[0-9]*", RegexOptions.NonBacktracking)]
    private static partial Regex Word();
}
