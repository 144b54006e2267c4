using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>
/// The names of metrics. A model with one output gives them as they are; with several, each output's begin with its
/// name: <c>label_accuracy</c>. <see cref="Loss"/> is always the whole model's.
/// </summary>
public static class MetricNames
{
    /// <summary>The training loss: the weighted sum over all outputs. Lower is better.</summary>
    public const string Loss = "loss";

    /// <summary>Share of rows whose predicted class is the true one, 0 to 1.</summary>
    public const string Accuracy = "accuracy";

    /// <summary>F1, every class counted alike, 0 to 1.</summary>
    public const string MacroF1 = "macro_f1";

    /// <summary>Precision, every class counted alike, 0 to 1.</summary>
    public const string MacroPrecision = "macro_precision";

    /// <summary>Recall, every class counted alike, 0 to 1.</summary>
    public const string MacroRecall = "macro_recall";

    /// <summary>Ordinal: classes between the answer and the truth, on average. Lower is better.</summary>
    public const string ClassesOff = "classes_off";

    /// <summary>Tags: F1 of all tags of all rows together, 0 to 1.</summary>
    public const string MicroF1 = "micro_f1";

    /// <summary>Tags: share of the given tags that are right, 0 to 1.</summary>
    public const string MicroPrecision = "micro_precision";

    /// <summary>Tags: share of the rows' tags that are given, 0 to 1.</summary>
    public const string MicroRecall = "micro_recall";

    /// <summary>Two classes: F1 of the positive class, 0 to 1.</summary>
    public const string F1 = "f1";

    /// <summary>Two classes: the fraction of rows predicted positive that are positive, 0 to 1.</summary>
    public const string Precision = "precision";

    /// <summary>Two classes: the fraction of positive rows that are predicted positive, 0 to 1.</summary>
    public const string Recall = "recall";

    /// <summary>Area under the ROC curve; with several classes, the mean of one against the rest. 0 to 1; left out where only one class occurs.</summary>
    public const string RocAuc = "roc_auc";

    /// <summary>Area under the precision-recall curve (average precision) of the positive class; with more than two classes, the mean of one against the rest. 0 to 1.</summary>
    public const string PrAuc = "pr_auc";

    /// <summary>Mean negative logarithm (nats) of the probability given to the true class. Lower is better.</summary>
    public const string LogLoss = "log_loss";

    /// <summary>Mean absolute error, in the target's unit. Lower is better.</summary>
    public const string MeanAbsoluteError = "mae";

    /// <summary>Root of the mean squared error, in the target's unit. Lower is better.</summary>
    public const string RootMeanSquaredError = "rmse";

    /// <summary>Of a quantile: share of the values that don't lie above the answer.</summary>
    public const string Covered = "covered";

    /// <summary>Of a quantile: what values above the answer miss it by times the share, and those below by the rest, in the target's unit. Lower is better.</summary>
    public const string Pinball = "pinball";

    /// <summary>Coefficient of determination: 1 is perfect, 0 as good as the mean; left out where the target never varies.</summary>
    public const string R2 = "r2";

    /// <summary>Representation: share of altered pictures to which, of all others in their batch, the other one of the same row is nearest, 0 to 1.</summary>
    public const string Matched = "matched";

    /// <summary>
    /// Of a training that went on from a version: by how much its accuracy (r2 of a number) on the rows of before is worse than that
    /// version's. Lower is better.
    /// </summary>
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
        Loss,
        LogLoss,
        MeanAbsoluteError,
        RootMeanSquaredError,
        Pinball,
        ClassesOff,
        Forgetting,
    ];

    /// <summary>The names of one type of output, without a prefix.</summary>
    public static IReadOnlyList<string> Of(FeatureType output) =>
        output switch
        {
            FeatureType.Category => Category,
            FeatureType.Ordinal => Ordinal,
            FeatureType.Tags => Tags,
            FeatureType.Binary => Binary,
            FeatureType.Representation => Representation,
            _ => Number,
        };

    /// <summary>What stands before an output's metrics: nothing for an only one.</summary>
    public static string Prefix(string output, int outputs) => outputs == 1 ? "" : output + "_";

    /// <summary>The metric by which what was forgotten is measured.</summary>
    public static string ScoreOf(FeatureType output) =>
        output switch
        {
            FeatureType.Number => R2,
            FeatureType.Representation => Matched,
            _ => Accuracy,
        };

    /// <summary>Every name that a model with these outputs gives.</summary>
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
        ];

    /// <summary>A metric's name for each of a configuration's quantile outputs.</summary>
    internal static IEnumerable<string> ForQuantiles(TrainingConfig config, string metric) =>
        config
            .Outputs.Where(output => output.Loss.Kind is LossKind.Quantile)
            .Select(output => Prefix(output.Name, config.Outputs.Count) + metric);

    /// <summary>Whether more of a metric, prefixed or not, is better.</summary>
    public static bool HigherIsBetter(string metric)
    {
        ArgumentNullException.ThrowIfNull(metric);
        return !LowerIsBetter.Any(name =>
            metric == name || metric.EndsWith("_" + name, StringComparison.Ordinal)
        );
    }
}
