using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>Writes the notes about a run's scores: class imbalance, decision thresholds, and outputs that do not beat their baseline, with the likely cause.</summary>
public static class BaselineNotes
{
    /// <summary>The minimum number of held-out rows needed to diagnose overfitting.</summary>
    private const int MinHeldOutRows = 20;

    /// <summary>The number of final epochs that must each lower the loss for it to count as still decreasing.</summary>
    private const int SteadyEpochs = 5;

    /// <summary>If at least this fraction of a text column is numeric, the rest are probably typos.</summary>
    private const double MostlyNumbers = 0.9;

    private static readonly string[] EvaluationSplits =
    [
        "test",
        "validation",
        "cross_validation",
        "train",
    ];

    /// <summary>Returns the notes; none when there is nothing to report.</summary>
    /// <param name="evaluations">The model's scores and their baselines.</param>
    /// <param name="losses">The training loss of each epoch, in order; empty where it wasn't trained by epochs.</param>
    /// <param name="steps">Optimizer steps taken.</param>
    public static IReadOnlyList<string> Of(
        ModelPlan model,
        DatasetManifest dataset,
        IReadOnlyList<Evaluation> evaluations,
        IReadOnlyList<double> losses,
        long steps,
        IReadOnlyList<TrainingWarning>? warnings = null,
        bool isUpdate = false
    )
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(dataset);
        ArgumentNullException.ThrowIfNull(evaluations);
        ArgumentNullException.ThrowIfNull(losses);
        var judge = EvaluationSplits
            .Select(split => evaluations.FirstOrDefault(e => e.Split == split))
            .FirstOrDefault(e => e is not null);
        if (judge is null)
            return [];
        if (model.Heads is [{ Objective: not null } task])
            return [.. ObjectiveNotes(task, judge, steps)];
        if (model.Heads is [{ Task.Descriptor: { } descriptor }])
            return [.. TaskNotes(descriptor, judge)];

        var train = evaluations.FirstOrDefault(e => e.Split == "train") ?? judge;
        var statistics = dataset.Statistics.FirstOrDefault(s => s.Split == "train")?.Columns ?? [];
        return
        [
            .. model.Heads.SelectMany(head => ClassNotes(head, judge, model.Heads.Count)),
            .. model
                .Heads.Where(head => judge.BeatsBaseline.TryGetValue(head.Name, out var b) && !b)
                .Select(head =>
                {
                    var scores = new Scores(head, judge, train, model.Heads.Count);
                    var prediction = DescribeBaselinePrediction(head, statistics);
                    return scores is { LearnedTraining: true, IsAhead: true }
                        ? scores.DescribeInsignificantGain(prediction)
                        : $"{scores.Sentence(prediction)}: {Cause(scores)}.";
                }),
        ];

        string Cause(Scores scores)
        {
            if (warnings?.Any(warning => warning.Code == TrainingWarningCodes.BiasedSplit) is true)
                return "the dataset's split is biased; import all rows again";
            if (
                warnings?.Any(warning => warning.Code == TrainingWarningCodes.DistributionShift)
                is true
            )
                return "the newest rows show a shift";

            var inputs = model
                .Inputs.Select(input => statistics.FirstOrDefault(s => s.Column == input.Column))
                .OfType<ColumnStatistics>()
                .ToList();
            if (inputs.Count > 0 && inputs.All(IsConstant))
                return inputs.Count == 1
                    ? $"'{inputs[0].Column}' has the same value in every training row"
                    : "each input has the same value in every training row";
            if (isUpdate)
                return "an update is scored on a part of its new rows, which may be too few, or show a shift";
            if (model.Heads.Any(head => head.SampleWeight is not null))
                return "this metric ignores the sample weights, which the model was fitted to";
            if (!scores.LearnedTraining && IsFalling(losses))
                return $"training ended after {Count(steps)} steps while the loss was still decreasing; increase the epochs or the learning rate";
            if (scores.LearnedTraining && inputs.FirstOrDefault(IsOwn) is { } own)
                return $"'{own.Column}' is a category with a unique value in nearly every row, so it does not generalize to new rows";
            if (scores.LearnedTraining && judge.Examples < MinHeldOutRows)
                return $"{Count(judge.Examples)} {judge.Split} rows are too few for a reliable comparison";
            if (scores.LearnedTraining)
                return $"the model overfits the {Count(train.Examples)} training rows; add rows, or use fewer inputs";
            if (inputs.FirstOrDefault(HoldsNumbersAsText) is { } text)
                return $"'{text.Column}' was read as text although most of its values are numbers; import it with --column {text.Column}=number";
            return train.Examples < 50
                ? $"{Count(train.Examples)} training rows are too few to learn the target"
                : $"the model does not beat the baseline on the training rows either, so it is undertrained or {(model.Inputs.Count == 1 ? "the input has" : "the inputs have")} no predictive signal";
        }
    }

    /// <summary>The baseline of an objective is the model before training. A falling loss does not imply a better score.</summary>
    private static IEnumerable<string> ObjectiveNotes(HeadPlan head, Evaluation judge, long steps)
    {
        var task = TaskRegistry.Get(head.Type);
        var metric = task.Score;
        if (
            !judge.Metrics.TryGetValue(metric, out var score)
            || !judge.Baseline.TryGetValue(metric, out var baseline)
            || (MetricNames.HigherIsBetter(metric) ? score > baseline : score < baseline)
        )
            yield break;

        yield return $"After {Plurals.Count(steps, "step")}, the model is no better than {task.Baseline} on the {Count(judge.Examples)} {judge.Split} rows ({metric} {score:0.####}, before training {baseline:0.####}). If the training loss was still decreasing, increase the epochs; otherwise, change the learning rate or add rows.";
    }

    private static IEnumerable<string> TaskNotes(TaskDescriptor task, Evaluation judge)
    {
        if (
            judge.BeatsBaseline.Values.Contains(false)
            && judge.Metrics.TryGetValue(task.Score, out var score)
            && judge.Baseline.TryGetValue(task.Score, out var baseline)
        )
            yield return $"The model is not significantly better than {task.Baseline} on the {Count(judge.Examples)} {judge.Split} rows ({task.Score} {score:0.####}, baseline {baseline:0.####}).";
    }

    private static IEnumerable<string> ClassNotes(HeadPlan head, Evaluation judge, int heads)
    {
        if (
            judge.Outputs.TryGetValue(head.Name, out var summary)
            && ClassImbalance.Describe(
                head.Name,
                summary.Classes,
                summary.TrainingCounts,
                "training"
            )
                is { } imbalance
        )
            yield return summary.Classes.Count == 2 && head.Threshold is null
                ? $"{imbalance} To trade precision for recall, set the output's threshold, for example threshold: f1."
                : imbalance;
        if (head.Threshold is { } threshold)
            yield return ThresholdTuning.Describe(head.Name, threshold);

        // A good ranking hides probabilities that are far off. Weights shift them on purpose.
        var logLoss = MetricNames.Prefix(head.Name, heads) + MetricNames.LogLoss;
        if (
            head is { ClassWeights.Count: 0, SampleWeight: null }
            && judge.BeatsBaseline.GetValueOrDefault(head.Name)
            && judge.ConfidenceIntervals.TryGetValue(logLoss, out var interval)
            && interval.Low > judge.Baseline[logLoss]
        )
            yield return $"The predicted probabilities of '{head.Name}' are worse than the baseline's on the {judge.Split} rows ({logLoss} {judge.Metrics[logLoss]:0.####}, baseline {judge.Baseline[logLoss]:0.####}). The model may be overconfident or undertrained, or the class distribution may have shifted.";
    }

    /// <summary>Checks that the loss fell in each of the last epochs and has not flattened out.</summary>
    private static bool IsFalling(IReadOnlyList<double> losses)
    {
        if (losses.Count < 3)
            return false;
        for (var i = Math.Max(1, losses.Count - SteadyEpochs); i < losses.Count; i++)
        {
            if (losses[i] >= losses[i - 1])
                return false;
        }
        return losses[^2] - losses[^1] > (losses[0] - losses[^1]) / (losses.Count - 1) / 4;
    }

    private static string DescribeBaselinePrediction(
        HeadPlan head,
        IReadOnlyList<ColumnStatistics> statistics
    ) =>
        head.Share is { } share ? $"the {Percent(share)} quantile"
        : head.Type is FeatureType.Number ? "the mean"
        : head.Tag is null
        && statistics.FirstOrDefault(s => s.Column == head.Column)?.Values is [var mostFrequent, ..]
            ? $"'{mostFrequent.Value}'"
        : "the most frequent class";

    private static bool IsConstant(ColumnStatistics column) =>
        column.Missing == 0
        && !column.ValuesTruncated
        && (column.Values.Count == 1 || (column.Minimum is { } least && least == column.Maximum));

    private static bool IsOwn(ColumnStatistics column) =>
        column is { Minimum: null, ValuesTruncated: false }
        && column.Values.Count > ColumnChooser.OwnShare * column.Count;

    private static bool HoldsNumbersAsText(ColumnStatistics column)
    {
        if (column.Minimum is not null || column.Values.Count < 3)
            return false;
        var numbers = column
            .Values.Where(v =>
                double.TryParse(v.Value, NumberStyles.Float, CultureInfo.InvariantCulture, out _)
            )
            .Sum(v => v.Count);
        return numbers > MostlyNumbers * column.Values.Sum(v => v.Count);
    }

    private static string Count(long value) => value.ToString("N0", CultureInfo.InvariantCulture);

    private static string Percent(double share) =>
        $"{(share * 100).ToString("0.#", CultureInfo.InvariantCulture)} %";

    /// <summary>One output's scores on held-out and training rows.</summary>
    private sealed class Scores(HeadPlan head, Evaluation judge, Evaluation train, int heads)
    {
        private readonly string _prefix = MetricNames.Prefix(head.Name, heads);

        /// <summary>The metric that the test against the baseline used.</summary>
        private string Metric =>
            _prefix
            + head switch
            {
                { Share: not null } => MetricNames.Pinball,
                { VariancePower: { } power } => Deviance.NameOf(power),
                { Type: FeatureType.Number } => MetricNames.RootMeanSquaredError,
                _ when IsRanked => MetricNames.RocAuc,
                { ClassWeights.Count: > 0, Type: FeatureType.Category } => MetricNames.MacroRecall,
                _ => MetricNames.Accuracy,
            };

        private bool IsRanked =>
            judge.Metrics.ContainsKey(_prefix + MetricNames.RocAuc)
            && (
                head.Threshold is not null
                || head.Tag is not null
                || ClassImbalance.MisleadsAccuracy(
                    judge.Outputs.GetValueOrDefault(head.Name)?.TrainingCounts ?? []
                )
            );

        /// <summary>Whether the model beats its baseline on the training rows.</summary>
        public bool LearnedTraining => train.BeatsBaseline.GetValueOrDefault(head.Name);

        /// <summary>Whether the model beats its baseline, even if not significantly.</summary>
        public bool IsAhead =>
            judge.Metrics.TryGetValue(Metric, out var score)
            && judge.Baseline.TryGetValue(Metric, out var baseline)
            && (head.Type is FeatureType.Number ? score < baseline : score > baseline);

        public string Sentence(string prediction) =>
            $"The model predicts '{head.Name}' no better than a baseline that always predicts {prediction}, on the {Count(judge.Examples)} {judge.Split} rows ({Metric} {FormatMetric(judge.Metrics)}, baseline {FormatMetric(judge.Baseline)})";

        public string DescribeInsignificantGain(string prediction) =>
            $"The model predicts '{head.Name}' better than a baseline that always predicts {prediction} ({Metric} {FormatMetric(judge.Metrics)}, baseline {FormatMetric(judge.Baseline)}). However, {Count(judge.Examples)} {judge.Split} rows are too few for the difference to be statistically significant.";

        private string FormatMetric(IReadOnlyDictionary<string, double> metrics) =>
            metrics.TryGetValue(Metric, out var value)
                ? value.ToString("0.####", CultureInfo.InvariantCulture)
                : "unknown";
    }
}
