using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons.Rows;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Versions;

namespace OrleansMl.Core.Comparisons;

/// <summary>Prepares the <see cref="NoRegressionCheck"/> of two versions, and the warnings about what their comparison cannot show.</summary>
/// <param name="trained">The version whose own scores stand for the served one.</param>
internal sealed class NoRegressionRule(
    ModelVersionSnapshot candidate,
    ModelVersionSnapshot served,
    ModelVersionSnapshot trained
)
{
    /// <param name="comparison">Null if the versions cannot be compared on the same rows.</param>
    public NoRegressionCheck Begin(ModelComparison? comparison) =>
        new(
            VersionKinds.DecidingMetricOf(candidate),
            candidate.Evaluations,
            trained.Evaluations,
            comparison
        )
        {
            IsUpdate = TrainedVersion.Of(candidate).IsUpdate,
            HasPartialServedTest =
                TrainedVersion.Of(served).IsUpdate && StoredScoreCheck.IsUpdatedByItsTask(served),
            DiscardsLearning =
                VersionKinds.LearnedOutsideDataset(served)
                && !VersionKinds.LearnedOutsideDataset(candidate)
                && !TrainedVersion.Of(candidate).IsUpdate
                && candidate.Lineage.Parent != served.Id,
        };

    /// <summary>Returns the check of a comparison on the same rows, and the reason to give if it has no objection.</summary>
    /// <param name="isHoldOut">Whether the request named the dataset, so that the versions' own test scores cannot excuse a regression.</param>
    /// <param name="before">The rows that the trained version learned; null if they no longer exist.</param>
    /// <param name="after">The compared rows; null if they no longer exist.</param>
    public (NoRegressionCheck Check, string Reason, List<string> Warnings) Examine(
        ModelComparison comparison,
        bool isHoldOut,
        DatasetManifest? before,
        DatasetManifest? after
    )
    {
        var check = Begin(comparison);
        var reason = check.LacksRows
            ? $"there are too few rows ({comparison.Slices[0].Rows}) to show whether it is worse than {served.Id}"
            : $"it is not clearly worse than {served.Id}: {Promotions.Describe(comparison.Slices)}";
        List<string> warnings = [.. comparison.Warnings ?? []];
        if (check.FindDataChange() is { } dataChange)
            warnings.Insert(0, dataChange);

        if (!check.IsUpdate && !isHoldOut)
        {
            if (before is not null && before.Id.Name == after?.Id.Name)
                warnings.AddRange(DatasetChanges.FindMissingCategories(served, before, after));

            // A comparison with a row note has already left out the rows that a version has seen, unless a new import hides which they are.
            var mayBeBiased =
                before is null
                || after is null
                || comparison.Slices is [{ Rows: 0 }, ..]
                || !DatasetChanges.KeepsSplits(before, after)
                || check.RecognizesTestRows();
            var wasImportedAgain =
                after is not null
                && before?.Id.Name == after.Id.Name
                && SeenShards.Of(served.Lineage.Seen, after) is null;
            var hasLearnedTestRows =
                wasImportedAgain
                && ComparedRows.MayRepeatLearnedRows(served, after!)
                && comparison.JudgedFits?.Contains(served.Id) != true;

            // The application's own table has the cases that continuous training has learned, unless their key has left them out.
            var mayHaveLearnedCases =
                before is not null
                && OutcomeSource.FindColumns(before).Count > 0
                && before.Id.Name != comparison.Dataset.Name;
            var isBiased = mayHaveLearnedCases
                ? comparison.LearnedCases is null
                : hasLearnedTestRows
                    || (mayBeBiased && (comparison.RowNote is null || wasImportedAgain));
            if (isBiased)
            {
                check = check with { UsesOwnScores = true };
                reason +=
                    $". {served.Id} may have been trained on these rows, so each version's own test score counts too";
            }
        }

        return (check, reason, warnings);
    }
}
