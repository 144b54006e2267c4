using OrleansMl.Contracts;
using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Core.Comparisons;

/// <summary>An answer to a row beside what is true.</summary>
/// <param name="Tally">What metrics are made of.</param>
/// <param name="Pinball">Of a quantile, what missing it costs: squared errors would prefer the mean to it.</param>
internal readonly record struct ScoredPrediction(QualityCounters Tally, double? Pinball = null)
{
    /// <summary>The same sums for the baseline's prediction; null when the version stores no baseline.</summary>
    public QualityCounters? Baseline { get; init; }

    /// <summary>The probabilities of a classifier; otherwise null.</summary>
    public ClassOutcome? Outcome { get; init; }

    /// <summary>The true label if it matches no class of the model; otherwise null.</summary>
    public string? UnknownLabel { get; init; }

    /// <summary>The row's group and time; null when the dataset has neither column.</summary>
    public RowKey? Key { get; init; }

    /// <summary>By how much its loss is less than another answer's, by a measure that both have.</summary>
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
