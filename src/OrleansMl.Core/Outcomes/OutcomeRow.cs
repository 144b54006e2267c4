using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Outcomes;

/// <summary>A stored prediction that a cycle has claimed.</summary>
/// <param name="Truth">Null if the outcome was withdrawn as unobservable.</param>
/// <param name="IsRepeated">Whether it was claimed before, so that a dataset may have its row already.</param>
public sealed record OutcomeRow(LoggedPrediction Prediction, GroundTruth? Truth, bool IsRepeated)
{
    /// <summary>When the first report arrived; null for a default outcome, an implied label, and where that was not stored.</summary>
    public DateTimeOffset? KnownAt { get; init; }

    /// <inheritdoc cref="OutcomeColumns.Weight"/>
    public double Weight { get; init; } = 1;

    /// <summary>Its cell of <see cref="OutcomeColumns.Scores"/>; empty if it was not scored.</summary>
    public ReadOnlyMemory<float> Scores { get; init; }

    /// <summary>Whether it was served before the model gained an input, so that its prediction says nothing about the champion.</summary>
    public bool IsEarlier { get; init; }

    public (string Id, long Row) Identity => (Prediction.Id, Prediction.Row);
}
