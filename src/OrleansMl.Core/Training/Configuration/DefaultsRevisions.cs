using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Numbers the changes to the planner's defaults. Every attempt and report plans a run again, and must reach the same plan.</summary>
public static class DefaultsRevisions
{
    /// <summary>Recognizes free text despite long or repeated values, and regularizes trees for a rare class.</summary>
    public const int TextAndRareClasses = 1;

    /// <summary>Keeps constant numbers among the inputs of an anomaly model, which flags a change in them.</summary>
    public const int ConstantAnomalyInputs = 2;

    /// <summary>Gives forecasts more methods, a yearly season, and effects of the known columns.</summary>
    public const int AdjustedForecasts = 2;

    /// <summary>Counts vocabularies in the training rows, learns from IDs that repeat, and trains linear models alike at every size.</summary>
    public const int CountedVocabularies = 3;

    /// <summary>Distinguishes copies from rows that are equal by chance as an import does, for folds and held-out rows.</summary>
    public const int RepeatedRows = 3;

    /// <summary>Scores a run on new rows with one fit and serves a second, and updates trees and linear models with a correction for recent rows.</summary>
    public const int Updates = 3;

    /// <summary>Cross-validates a large table on a sample, and runs a search's trials on it.</summary>
    public const int SampledFolds = 3;

    /// <summary>The revision of this release.</summary>
    public const int Current = CountedVocabularies;

    private const int OfPreviousRelease = AdjustedForecasts;

    /// <summary>Returns the newest revision that every silo knows.</summary>
    public static async Task<int> ChooseAsync(
        IClusterUpgrade? upgrade,
        CancellationToken cancellationToken
    ) =>
        upgrade is not null && await upgrade.IsOpenAsync(cancellationToken)
            ? OfPreviousRelease
            : Current;
}
