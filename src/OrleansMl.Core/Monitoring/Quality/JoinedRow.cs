using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>A stored prediction with its ground truth.</summary>
/// <param name="Outcome">Null if none has been counted.</param>
/// <param name="Window">The window in which it was counted.</param>
public sealed record JoinedRow(
    LoggedPrediction Prediction,
    GroundTruthOutcome? Outcome,
    QualityPeriod? Window
)
{
    /// <summary>Whether the outcome also counts in the window of its prediction and in its canary step.</summary>
    public bool IsInPredictionWindow { get; init; } = true;

    /// <summary>Returns the row as it was before its outcome.</summary>
    public JoinedRow WithoutOutcome() => new(Prediction, null, null);

    /// <summary>Scores the row; null if its ground truth is missing or does not fit the prediction.</summary>
    public ScoredRow? Score(TaskEvaluator evaluator) =>
        Outcome is null
            ? null
            : evaluator.Score(Prediction.Value, new GroundTruth(Outcome.Label, Outcome.Actual));
}
