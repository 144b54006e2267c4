using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Console.Training;

/// <summary>Says what an evaluation's baseline is.</summary>
internal static class BaselineText
{
    /// <summary>Returns a sentence without its period.</summary>
    public static string Describe(Evaluation evaluation) =>
        Find(evaluation) is { } baseline
            ? $"The baseline is {baseline}"
            : "The baseline always predicts the most frequent class or the mean of the training rows";

    /// <summary>Returns words that follow "better than".</summary>
    public static string Name(Evaluation evaluation) =>
        Find(evaluation) ?? "a baseline that ignores the inputs";

    // A run has no signature yet, but a metric that only one task has identifies the task.
    private static string? Find(Evaluation evaluation) =>
        TaskRegistry
            .All.Where(task =>
                task.Metrics.Intersect(TaskRegistry.OwnMetrics)
                    .Any(metric => evaluation.Metrics.ContainsKey(metric.Name))
            )
            .ToList()
            is [var only]
            ? only.Baseline
            : null;
}
