using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>
/// Finds outputs that lose most of their training score on held-out rows. Some gap is normal: boosted trees often fit their training
/// rows perfectly and still generalize well. Scores are compared as skill, which is 0 for guessing and 1 for a perfect model.
/// </summary>
internal static class OverfittingCheck
{
    private const double MinGap = 0.3;
    private const double MaxRetained = 0.4;
    private const int MinRows = 20;

    /// <summary>The factor by which a loss must grow from one period to the next to count as a shift.</summary>
    private const double MinShiftRatio = 1.3;

    /// <summary>The one-sided 95% quantile of the normal distribution.</summary>
    private const double StandardErrors = 1.645;

    private static readonly string[] ScoredSplits = ["test", "cross_validation"];

    public static IEnumerable<TrainingWarning> Run(
        ModelPlan model,
        IReadOnlyList<Evaluation> evaluations
    )
    {
        if (evaluations.FirstOrDefault(evaluation => evaluation.Split == "train") is not { } train)
            return [];

        var heldOut = evaluations
            .Where(evaluation => ScoredSplits.Contains(evaluation.Split))
            .ToList();
        if (heldOut.Count == 0)
            heldOut = [.. evaluations.Where(evaluation => evaluation.Split == "validation")];

        // A quantile is not meant to have a high R², and one rare tag says little about its model.
        return model
            .Heads.Where(head => head.HasTarget() && head is { Share: null, Tag: null })
            .SelectMany(head =>
                heldOut
                    .Select(scores =>
                        Compare(model, head, train, scores) is { } gap
                            ? FindShift(model, head, evaluations, scores) ?? gap
                            : null
                    )
                    .OfType<TrainingWarning>()
                    .Take(1)
            );
    }

    /// <summary>
    /// Explains a gap by a shift, if the rows are split by time and either the validation rows, which are held out too, have no gap, or the
    /// target has moved so far that even a constant fails.
    /// </summary>
    private static TrainingWarning? FindShift(
        ModelPlan model,
        HeadPlan head,
        IReadOnlyList<Evaluation> evaluations,
        Evaluation heldOut
    )
    {
        if (heldOut.TimeColumn is not { } time)
            return null;

        var train = evaluations.First(scores => scores.Split == "train");
        var loss =
            MetricNames.Prefix(head.Name, model.Heads.Count)
            + (
                head.Type is FeatureType.Number
                    ? MetricNames.RootMeanSquaredError
                    : MetricNames.LogLoss
            );
        var hasMoved =
            heldOut.Baseline.GetValueOrDefault(loss)
            > MinShiftRatio * train.Baseline.GetValueOrDefault(loss, double.NaN);
        var generalizes = evaluations.Any(scores =>
            scores is { Split: "validation", Examples: >= MinRows }
            && heldOut.Metrics[loss] > MinShiftRatio * scores.Metrics[loss]
            && Compare(model, head, train, scores) is null
        );
        if (!hasMoved && !generalizes)
            return null;

        var finding =
            $"The newest rows by '{time}' show a shift in '{head.Column}': {loss} is {train.Metrics[loss]:G3} on the training rows and {heldOut.Metrics[loss]:G3} on the {heldOut.Examples:N0} {heldOut.Split} rows.";
        return new TrainingWarning
        {
            Code = TrainingWarningCodes.DistributionShift,
            Column = head.Column,
            Finding = finding,
            Message =
                $"{finding} An update ('rows: new') or a retraining with 'half_life' follows a real change. If none was expected, check those rows.",
        };
    }

    private static TrainingWarning? Compare(
        ModelPlan model,
        HeadPlan head,
        Evaluation train,
        Evaluation heldOut
    )
    {
        var isNumber = head.Type is FeatureType.Number;
        var metric =
            MetricNames.Prefix(head.Name, model.Heads.Count)
            + (isNumber ? MetricNames.R2 : MetricNames.RocAuc);
        if (
            heldOut.Examples < MinRows
            || !train.Metrics.TryGetValue(metric, out var trainScore)
            || !heldOut.Metrics.TryGetValue(metric, out var score)
        )
            return null;

        var trainSkill = isNumber ? trainScore : (2 * trainScore) - 1;
        var skill = Math.Max(0, isNumber ? score : (2 * score) - 1);
        var upperBound = skill + (StandardErrors * StandardError(model, head, heldOut));
        if (!(trainSkill - upperBound >= MinGap && upperBound < MaxRetained * trainSkill))
            return null;

        var fix = model.Family.Advice.GeneralizationGap;
        var finding =
            $"The model overfits '{head.Column}': {metric} is {trainScore:0.###} on the training rows and {score:0.###} on the {heldOut.Examples:N0} {heldOut.Split} rows.";
        return new TrainingWarning
        {
            Code = TrainingWarningCodes.Overfitting,
            Column = head.Column,
            Finding = finding,
            Message =
                $"{finding} {fix}, remove identifier-like inputs, or add rows. If the data is split by time or group, the cause may also be a distribution shift between the splits.",
        };
    }

    /// <summary>Approximates the standard error of the held-out skill of a weak model.</summary>
    private static double StandardError(ModelPlan model, HeadPlan head, Evaluation heldOut)
    {
        // The confusion matrix belongs to the first output with classes.
        if (
            !ReferenceEquals(
                head,
                model.Heads.FirstOrDefault(other =>
                    other.Type is FeatureType.Category or FeatureType.Binary
                )
            )
        )
            return 1 / Math.Sqrt(heldOut.Examples);

        // The variance of 2·AUC − 1 under the null hypothesis of the Mann-Whitney test, averaged over the classes.
        var rows = (double)heldOut.Examples;
        var variances = heldOut
            .ConfusionMatrix.Select(row => row.Sum())
            .Where(count => count > 0 && count < rows)
            .Select(count => (rows + 1) / (3 * count * (rows - count)))
            .DefaultIfEmpty(1 / rows)
            .ToList();
        return Math.Sqrt(variances.Average() / Math.Max(1, variances.Count - 1));
    }
}
