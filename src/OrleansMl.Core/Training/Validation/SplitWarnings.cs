using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Validation;

/// <summary>Warns when a run is validated on a random split although its rows depend on each other.</summary>
internal static class SplitWarnings
{
    /// <summary>Warns about time if the target is autocorrelated, else about a repeated entity, and always about a group that only the folds respect. Blocks while it reads.</summary>
    /// <param name="plan">The run's plan.</param>
    /// <param name="knownAt">The column that says when each label was known, or null.</param>
    /// <param name="read">Reads the named columns of all rows.</param>
    public static IReadOnlyList<TrainingWarning> Of(
        TrainingPlan plan,
        DatasetManifest dataset,
        string? knownAt,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        var folds = plan.CrossValidation;
        var splits = dataset.Splits;
        // Splits that the source gives are the user's decision.
        var hasRandomHoldout =
            splits.Kind is not SplitKind.Given
            && dataset.Statistics.Any(split =>
                split.Split == "test" || (split.Split == "validation" && folds is null)
            );
        var timeFix = Fix("time", hasRandomHoldout && splits.Time is null, folds is { Time: null });
        var check = new RowDependenceCheck(plan.Model, dataset, knownAt, read);
        // Validation by time is the right one for entities that the model already knows.
        if (timeFix is null)
            return hasRandomHoldout ? OfOverlappingPeriods(dataset, check) : [];

        var ungrouped = hasRandomHoldout ? OfUngroupedTestRows(splits, folds?.Group) : [];
        if (check.FindTime() is { } time)
            return
            [
                Warn(
                    TrainingWarningCodes.TemporalLeakage,
                    time,
                    $"'{time.Target}' is autocorrelated along '{time.Column}' (correlation {time.Correlation:0.00}), but the {Scores(hasRandomHoldout, folds?.Time)} come from a split that ignores time. These scores are probably too optimistic for later rows.",
                    timeFix(time.Column)
                ),
                .. ungrouped,
            ];
        if (ungrouped.Count > 0)
            return ungrouped;

        var groupFix = Fix(
            "group",
            hasRandomHoldout && splits.Group is null,
            folds is { Group: null, Time: null }
        );
        if (groupFix is null || check.FindGroup() is not { } group)
            return [];
        return
        [
            Warn(
                TrainingWarningCodes.GroupLeakage,
                group,
                $"Rows with the same '{group.Column}' have similar '{group.Target}' values (correlation {group.Correlation:0.00}). These related rows occur on both sides of the split. As a result, the scores are probably too optimistic for unseen values of '{group.Column}'.",
                $"{groupFix(group.Column)} If the model will mostly predict for known values, set 'trust_split: true' instead."
            ),
        ];
    }

    /// <summary>The user named the group, so no evidence is needed that its rows are related.</summary>
    private static IReadOnlyList<TrainingWarning> OfUngroupedTestRows(
        SplitPolicy splits,
        string? group
    )
    {
        if (group is null || splits.Group is not null)
            return [];

        return
        [
            new TrainingWarning
            {
                Code = TrainingWarningCodes.GroupLeakage,
                Column = group,
                Message =
                    $"The cross-validation folds are grouped by '{group}', but the test split is not, so test rows can have the same '{group}' as training rows. The test scores are probably too optimistic for unseen values of '{group}'. Use the cross-validation scores, or import the dataset with --group {group}.",
            },
        ];
    }

    /// <summary>A split by time and group holds out later rows only if the groups are short-lived.</summary>
    private static IReadOnlyList<TrainingWarning> OfOverlappingPeriods(
        DatasetManifest dataset,
        RowDependenceCheck check
    )
    {
        if (dataset.Splits is not { Time: { } column, Group: { } group })
            return [];

        // Short-lived groups also overlap a little at the boundary, which is harmless.
        var heldOut = TimesOf("test") ?? TimesOf("validation");
        var overlaps = TimesOf("train")?.Maximum > (heldOut?.Minimum + heldOut?.Maximum) / 2;
        if (!overlaps || check.FindTime() is not { } time)
            return [];

        return
        [
            Warn(
                TrainingWarningCodes.TemporalLeakage,
                time,
                $"'{time.Target}' is autocorrelated along '{time.Column}' (correlation {time.Correlation:0.00}), and the splits overlap in time because all rows with the same '{group}' stay in one split. The scores hold for unseen values of '{group}' in the same period, but may be too optimistic for later rows.",
                $"To evaluate forecasts, import the dataset with --time {column} and without --group."
            ),
        ];

        ColumnStatistics? TimesOf(string split) =>
            dataset
                .Statistics.FirstOrDefault(statistics => statistics.Split == split)
                ?.Columns.FirstOrDefault(statistics => statistics.Column == column);
    }

    private static string Scores(bool hasHoldout, string? foldColumn) =>
        hasHoldout && foldColumn is not null ? "test scores" : "scores";

    /// <summary>Returns the advice for a column, or null if neither the splits nor the folds ignore such a column.</summary>
    private static Func<string, string>? Fix(string key, bool splitsIgnoreIt, bool foldsIgnoreIt)
    {
        if (splitsIgnoreIt)
            return column => $"Import the dataset with --{key} {column}.";
        if (foldsIgnoreIt)
            return column =>
                $"Set cross_validation.{key} to {column}, or pass --{key} {column} to 'oml dataset import' or 'oml auto'.";
        return null;
    }

    private static TrainingWarning Warn(
        string code,
        DependentColumn found,
        string finding,
        string fix
    ) =>
        new()
        {
            Code = code,
            Column = found.Column,
            Finding = finding,
            Message = $"{finding} {fix}",
        };
}
