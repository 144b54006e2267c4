using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>
/// Metric names. With several outputs, each output's metrics are prefixed with its name, as in <c>label_accuracy</c>. <see cref="Loss"/> always
/// covers the whole model.
/// </summary>
public static class MetricNames
{
    /// <summary>The training loss: the weighted sum over all outputs. Lower is better.</summary>
    public const string Loss = "loss";

    /// <summary>The fraction of rows classified correctly, 0 to 1.</summary>
    public const string Accuracy = "accuracy";

    /// <summary>The fraction of rows that are flagged as anomalies, 0 to 1.</summary>
    public const string AnomalyRate = "anomaly_rate";

    /// <summary>F1 with equal class weights, 0 to 1.</summary>
    public const string MacroF1 = "macro_f1";

    /// <summary>Precision with equal class weights, 0 to 1.</summary>
    public const string MacroPrecision = "macro_precision";

    /// <summary>Recall with equal class weights, 0 to 1.</summary>
    public const string MacroRecall = "macro_recall";

    /// <summary>Ordinal: the mean distance between predicted and true class. Lower is better.</summary>
    public const string ClassesOff = "classes_off";

    /// <summary>Tags: F1 of all tags of all rows together, 0 to 1.</summary>
    public const string MicroF1 = "micro_f1";

    /// <summary>Tags: the fraction of predicted tags that are correct, 0 to 1.</summary>
    public const string MicroPrecision = "micro_precision";

    /// <summary>Tags: the fraction of true tags that are predicted, 0 to 1.</summary>
    public const string MicroRecall = "micro_recall";

    /// <summary>Two classes: F1 of the positive class, 0 to 1.</summary>
    public const string F1 = "f1";

    /// <summary>Two classes: the fraction of rows predicted positive that are positive, 0 to 1.</summary>
    public const string Precision = "precision";

    /// <summary>Two classes: the fraction of positive rows that are predicted positive, 0 to 1.</summary>
    public const string Recall = "recall";

    /// <summary>Area under the ROC curve, 0 to 1; the one-vs-rest mean for multiclass. Omitted if only one class occurs.</summary>
    public const string RocAuc = "roc_auc";

    /// <summary>Area under the precision-recall curve (average precision) of the positive class; with more than two classes, the mean of one against the rest. 0 to 1.</summary>
    public const string PrAuc = "pr_auc";

    /// <summary>Mean negative logarithm (nats) of the probability given to the true class. Lower is better.</summary>
    public const string LogLoss = "log_loss";

    /// <summary>Mean absolute error, in the target's unit. Lower is better.</summary>
    public const string MeanAbsoluteError = "mae";

    /// <summary>Root of the mean squared error, in the target's unit. Lower is better.</summary>
    public const string RootMeanSquaredError = "rmse";

    /// <summary>Quantile: the fraction of targets at or below the prediction.</summary>
    public const string Covered = "covered";

    /// <summary>Quantile: the pinball loss in the target's unit, weighting underprediction by q and overprediction by 1 − q. Lower is better.</summary>
    public const string Pinball = "pinball";

    /// <summary>Poisson loss: twice the mean gap in log-likelihood to a perfect model. Lower is better.</summary>
    public const string PoissonDeviance = "poisson_deviance";

    /// <summary>Tweedie loss: the same for the loss's variance power. Lower is better.</summary>
    public const string TweedieDeviance = "tweedie_deviance";

    /// <summary>Coefficient of determination: 1 is perfect, 0 as good as the mean; left out where the target never varies.</summary>
    public const string R2 = "r2";

    /// <summary>Representation: the fraction of augmented views whose nearest neighbor in the batch is the same row's other view, 0 to 1.</summary>
    public const string Matched = "matched";

    /// <summary>Language models: the exponential of the mean cross-entropy per token, 1 or more. Lower is better.</summary>
    public const string Perplexity = "perplexity";

    /// <summary>Token classification: the harmonic mean of <see cref="EntityPrecision"/> and <see cref="EntityRecall"/>, 0 to 1.</summary>
    public const string EntityF1 = "entity_f1";

    /// <summary>Token classification: the fraction of predicted entities whose type and both ends are right, 0 to 1.</summary>
    public const string EntityPrecision = "entity_precision";

    /// <summary>Token classification: the fraction of true entities that are predicted exactly, 0 to 1.</summary>
    public const string EntityRecall = "entity_recall";

    /// <summary>Segmentation: the mean intersection over union of the classes that are labeled or predicted in any pixel, 0 to 1.</summary>
    public const string MeanIou = "mean_iou";

    /// <summary>Segmentation: the fraction of labeled pixels that are classified correctly, 0 to 1.</summary>
    public const string PixelAccuracy = "pixel_accuracy";

    /// <summary>Text pairs: the normalized discounted cumulative gain of each query's first ten passages, 0 to 1.</summary>
    public const string NdcgAt10 = "ndcg_at_10";

    /// <summary>Text pairs: the mean reciprocal rank of each query's first relevant passage, which counts as 0 after the tenth; 0 to 1.</summary>
    public const string MrrAt10 = "mrr_at_10";

    /// <summary>Fine-tuning: the drop in accuracy (r2 for regression) on the old rows relative to the base version. Lower is better.</summary>
    public const string Forgetting = "forgetting";

    /// <summary>The metrics that a category only has with exactly two classes.</summary>
    public static IReadOnlyList<string> OfTwoClasses { get; } = [F1, Precision, Recall];

    private static readonly string[] Category =
    [
        Accuracy,
        MacroF1,
        MacroPrecision,
        MacroRecall,
        RocAuc,
        PrAuc,
        LogLoss,
        .. OfTwoClasses,
    ];

    private static readonly string[] Ordinal = [.. Category, ClassesOff];

    private static readonly string[] Tags = [MicroF1, MicroPrecision, MicroRecall];

    private static readonly string[] Binary =
    [
        Accuracy,
        MacroF1,
        F1,
        Precision,
        Recall,
        RocAuc,
        PrAuc,
        LogLoss,
    ];

    private static readonly string[] Number = [MeanAbsoluteError, RootMeanSquaredError, R2];

    private static readonly string[] Representation = [Matched];

    private static readonly string[] LowerIsBetter =
    [
        .. CommonMetrics
            .All.Concat(TaskRegistry.OwnMetrics)
            .Where(metric => metric.IsLowerBetter)
            .Select(metric => metric.Name),
    ];

    /// <summary>Returns the unprefixed metric names for an output type.</summary>
    public static IReadOnlyList<string> Of(FeatureType output) =>
        output switch
        {
            FeatureType.Category => Category,
            FeatureType.Ordinal => Ordinal,
            FeatureType.Tags => Tags,
            FeatureType.Binary => Binary,
            FeatureType.Representation => Representation,
            FeatureType.Number or FeatureType.Vector => Number,
            _ => [.. TaskRegistry.Get(output).Metrics.Select(metric => metric.Name)],
        };

    /// <summary>Returns an output's metric prefix; empty for a single-output model.</summary>
    public static string Prefix(string output, int outputs) => outputs == 1 ? "" : output + "_";

    /// <summary>Returns the metric used to measure forgetting.</summary>
    public static string ScoreOf(FeatureType output) =>
        output switch
        {
            FeatureType.Number or FeatureType.Vector => R2,
            FeatureType.Representation => Matched,
            FeatureType.Category or FeatureType.Ordinal or FeatureType.Binary or FeatureType.Tags =>
                Accuracy,
            _ => TaskRegistry.Get(output).Score,
        };

    /// <summary>Lists all metric names of a model with these outputs.</summary>
    public static IReadOnlyList<string> For(IReadOnlyList<(string Name, FeatureType Type)> outputs)
    {
        ArgumentNullException.ThrowIfNull(outputs);
        return
        [
            Loss,
            .. outputs.SelectMany(o =>
                Of(o.Type).Select(metric => Prefix(o.Name, outputs.Count) + metric)
            ),
        ];
    }

    /// <summary>The metrics by which a configuration's models can be ranked.</summary>
    internal static IReadOnlyList<string> For(TrainingConfig config) =>
        [
            .. For([.. config.Outputs.Select(output => (output.Name, output.Type))]),
            .. ForQuantiles(config, Pinball),
            .. config
                .Outputs.Where(output => output.Loss.VariancePower is not null)
                .Select(output =>
                    Prefix(output.Name, config.Outputs.Count)
                    + Deviance.NameOf(output.Loss.VariancePower!.Value)
                ),
        ];

    /// <summary>A metric's name for each of a configuration's quantile outputs.</summary>
    internal static IEnumerable<string> ForQuantiles(TrainingConfig config, string metric) =>
        config
            .Outputs.Where(output => output.Loss.Kind is LossKind.Quantile)
            .Select(output => Prefix(output.Name, config.Outputs.Count) + metric);

    /// <summary>Checks whether higher values of a metric, prefixed or not, are better.</summary>
    public static bool HigherIsBetter(string metric)
    {
        ArgumentNullException.ThrowIfNull(metric);
        return !LowerIsBetter.Any(name =>
            metric == name || metric.EndsWith("_" + name, StringComparison.Ordinal)
        );
    }
}
