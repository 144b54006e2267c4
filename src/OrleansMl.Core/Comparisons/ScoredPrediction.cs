using OrleansMl.Contracts;
using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Core.Comparisons;

/// <summary>One row's prediction, scored against the ground truth.</summary>
/// <param name="Tally">The counters from which metrics are computed.</param>
/// <param name="Pinball">The pinball loss of a quantile output. Squared error would favor the mean instead.</param>
internal readonly record struct ScoredPrediction(QualityCounters Tally, double? Pinball = null)
{
    /// <summary>The same sums for the baseline's prediction; null when the version stores no baseline.</summary>
    public QualityCounters? Baseline { get; init; }

    /// <summary>The probabilities of a classifier; otherwise null.</summary>
    public ClassOutcome? Outcome { get; init; }

    /// <summary>The score for a task's own metrics, which replace the counters; otherwise null.</summary>
    public TaskScore? Task { get; init; }

    /// <summary>The true label if it matches no class of the model; otherwise null.</summary>
    public string? UnknownLabel { get; init; }

    /// <summary>The row's group and time; null when the dataset has neither column.</summary>
    public RowKey? Key { get; init; }

    /// <summary>Returns the loss reduction relative to another prediction, using a loss that both support.</summary>
    /// <exception cref="InvalidInputException">One is a class and the other a number.</exception>
    public double GainOver(ScoredPrediction other) =>
        Tally.Classes != other.Tally.Classes
            ? throw new InvalidInputException(
                "Cannot compare the versions: one predicts classes and the other predicts numbers."
            )
            : other.Pinball - Pinball
                ?? (
                    Tally.Scored > 0 && other.Tally.Scored > 0 ? other.Tally.LogLoss - Tally.LogLoss
                    : Tally.Classes > 0 ? Tally.Correct - other.Tally.Correct
                    : other.Tally.Squares - Tally.Squares
                );

    /// <summary>Names the loss that <see cref="GainOver"/> uses.</summary>
    public string NameLoss(ScoredPrediction other)
    {
        if (Pinball is not null && other.Pinball is not null)
            return "pinball loss";
        if (Tally.Scored > 0 && other.Tally.Scored > 0)
            return "log loss";
        return Tally.Classes > 0 ? "error rate" : "mean squared error";
    }
}
