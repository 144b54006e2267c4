using OrleansMl.Contracts;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using static System.FormattableString;

namespace OrleansMl.Core.Search;

/// <summary>Passes a search's decision threshold and positive class on to the outputs of its default spaces.</summary>
internal static class SearchThreshold
{
    private static readonly string[] ProbabilityMetrics =
    [
        MetricNames.Loss,
        MetricNames.LogLoss,
        MetricNames.RocAuc,
        MetricNames.PrAuc,
    ];

    /// <summary>Returns the keys that an output gains, each with a comma before it.</summary>
    public static string KeysFor(SearchDocument search, FeatureType type)
    {
        var keys = "";
        if (search.Threshold is { } threshold && type is FeatureType.Binary or FeatureType.Category)
            keys += $", threshold: {Write(threshold)}";
        if (search.PositiveClass is { } positive && type is FeatureType.Category)
            keys += $", positive_class: {SearchFolds.Quote(positive)}";
        return keys;
    }

    /// <summary>Rejects keys that would have no effect, and metrics that need two classes.</summary>
    /// <exception cref="InvalidInputException">The search has one.</exception>
    public static void Check(SearchDocument search, ModelPlan model)
    {
        if (search.Training is not null && search is not { Threshold: null, PositiveClass: null })
            throw new InvalidInputException(
                "search: 'threshold' and 'positive_class' cannot be combined with 'training'. Set these keys on the output feature in the training configuration instead."
            );
        if (
            search.Threshold is not null
            && model.Heads.All(head => head is { Threshold: null, ThresholdGoal: null })
        )
            throw new InvalidInputException(
                $"search: the setting 'threshold' requires a target with exactly two classes, but '{model.Heads[0].Column}' is not a two-class target. Remove the setting."
            );
        if (search.PositiveClass is not null && model.Heads.All(head => head.PositiveClass is null))
            throw new InvalidInputException(
                "search: the setting 'positive_class' requires a target of type 'category' with two classes. For a boolean or 0/1 target, the positive class is always 'true' (1)."
            );
        if (ThresholdPlanner.FindUndefined(model, search.Optimize) is { } problem)
            throw new InvalidInputException($"search: optimize: {problem}");
    }

    /// <summary>Returns whether a metric changes when a trial tunes its threshold, which happens after its folds were scored.</summary>
    public static bool TuningChanges(string metric, SearchSpace space) =>
        !ProbabilityMetrics.Any(name =>
            metric == name || metric.EndsWith($"_{name}", StringComparison.Ordinal)
        )
        && SearchSubject.ConfigOf(space).Outputs.Any(output => output.Threshold is { Value: null });

    private static string Write(ThresholdConfig threshold) =>
        threshold switch
        {
            { Value: { } value } => Invariant($"{value}"),
            { Maximize: { } metric } => metric,
            { Recall: { } recall } => Invariant($"{{ recall: {recall} }}"),
            { Precision: { } precision } => Invariant($"{{ precision: {precision} }}"),
            _ => Invariant(
                $"{{ false_positive_cost: {threshold.FalsePositiveCost ?? 1}, false_negative_cost: {threshold.FalseNegativeCost ?? 1} }}"
            ),
        };
}
