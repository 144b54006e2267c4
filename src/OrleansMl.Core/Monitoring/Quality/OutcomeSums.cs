using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Classification;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>The ratios that a window of predictions has in addition to its task's, so that an alert can name a cause. Their names are stored.</summary>
public static class OutcomeSums
{
    /// <summary>The true numbers over the predicted ones. Its deviations give their correlation.</summary>
    internal const string ActualByPredicted = "actual_by_predicted";

    private const string Predictions = "predictions";
    private const string LossPrefix = "class_loss/";
    private const string ProbabilityPrefix = "class_probability/";
    private const int MaxClasses = 20;

    /// <summary>Returns the statistics of rows that were predicted, and have no outcomes yet.</summary>
    public static MetricSums OfPredictions(long rows) =>
        new() { Ratios = { [Predictions] = new RatioSums(rows, rows, rows) } };

    /// <summary>Returns the predicted rows. Not all statistics count them, but there are at least as many as outcomes.</summary>
    public static long CountPredictions(MetricSums sums) =>
        Math.Max(sums[Predictions].Count, sums.Rows);

    /// <summary>Returns, for each true class, the sums of its rows' losses and of the probabilities that the class was given.</summary>
    internal static List<(string Name, RatioSums Loss, RatioSums Probability)> ListClasses(
        MetricSums sums
    ) =>
        [
            .. sums
                .Ratios.Where(ratio =>
                    ratio.Value.Count > 0
                    && ratio.Key.StartsWith(LossPrefix, StringComparison.Ordinal)
                )
                .Select(ratio => (Name: ratio.Key[LossPrefix.Length..], ratio.Value))
                .OrderBy(each => each.Name, StringComparer.Ordinal)
                .Select(each => (each.Name, each.Value, sums[ProbabilityPrefix + each.Name])),
        ];

    /// <summary>Returns the class of all outcomes, or null if they have several or none.</summary>
    internal static string? FindOnlyClass(MetricSums sums) =>
        ListClasses(sums) is [var only] && only.Loss.Count == sums.Rows ? only.Name : null;

    internal static MetricSums Of(TaskEvaluator evaluator, IEnumerable<JoinedRow> rows)
    {
        var sums = new MetricSums();
        foreach (var row in rows)
        {
            var predicted = row.Prediction.Value;
            var truth = new GroundTruth(row.Outcome!.Label, row.Outcome.Actual);
            if (evaluator is ClassificationEvaluator)
                AddClass(sums, predicted, predicted.MatchClass(truth.AsText()!));
            else if (
                evaluator.PredictsAmounts
                && truth.AsNumber() is { } actual
                && predicted.Number is { } number
            )
                sums.Ratios[ActualByPredicted] = sums[ActualByPredicted]
                    .Merge(new RatioSums(1, actual, number));
            else if (predicted.Flag is { } flag && truth.AsGrade() is { } grade)
                Add(
                    sums,
                    grade == 0 ? "false" : "true",
                    flag == (grade != 0) ? 0 : 1,
                    flag == (grade != 0) ? 1 : 0
                );
        }
        return sums;
    }

    // Without probabilities, the model's classes are unknown, and callers could invent any number of them.
    private static void AddClass(MetricSums sums, PredictedValue predicted, string label)
    {
        if (
            predicted.Probabilities is { Count: <= MaxClasses } all
            && all.TryGetValue(label, out var probability)
        )
            Add(sums, label, ClassificationEvaluator.LogLossOf(probability), probability);
    }

    private static void Add(MetricSums sums, string label, double loss, double probability)
    {
        sums.Add(LossPrefix + label, loss);
        sums.Add(ProbabilityPrefix + label, probability);
    }
}
