using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Comparisons;

/// <summary>One row's prediction, scored against the ground truth.</summary>
internal readonly record struct ScoredPrediction(TaskEvaluator Evaluator, ScoredRow Row)
{
    /// <summary>The baseline's prediction; null when the version stores no baseline.</summary>
    public ScoredRow? Baseline { get; init; }

    /// <summary>The probabilities of a classifier; otherwise null.</summary>
    public ClassOutcome? Outcome { get; init; }

    /// <summary>The true label if it matches no class of the model; otherwise null.</summary>
    public string? UnknownLabel { get; init; }

    /// <summary>The row's group and time; null when the dataset has neither column.</summary>
    public RowKey? Key { get; init; }

    /// <summary>Returns the prediction with its row's sample weight; unchanged for null.</summary>
    public ScoredPrediction WithWeight(double? weight) =>
        this with
        {
            Row = Row with { Weight = weight },
            Baseline = Baseline is { } baseline ? baseline with { Weight = weight } : null,
        };
}
