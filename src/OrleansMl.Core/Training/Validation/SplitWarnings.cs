using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Validation;

/// <summary>Warns when a run is validated on a random split although its rows depend on each other.</summary>
internal static class SplitWarnings
{
    /// <summary>Returns at most one warning: on time if the target is autocorrelated, else on a repeated entity. Blocks while it reads.</summary>
    /// <param name="plan">The run's plan.</param>
    /// <param name="dataset">The rows.</param>
    /// <param name="read">Reads the named columns of all rows.</param>
    public static IReadOnlyList<TrainingWarning> Of(
        TrainingPlan plan,
        DatasetManifest dataset,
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
        // Validation by time is the right one for entities that the model already knows.
        if (timeFix is null)
            return [];

        var check = new RowDependenceCheck(plan.Model, dataset, read);
        if (check.FindTime() is { } time)
            return
            [
                Warn(
                    TrainingWarningCodes.TemporalLeakage,
                    time,
                    $"'{time.Target}' is autocorrelated along '{time.Column}' (correlation {time.Correlation:0.00}), but the {Scores(hasRandomHoldout, folds?.Time)} come from a split that ignores time. These scores are probably too optimistic for later rows. {timeFix(time.Column)}"
                ),
            ];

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
                $"Rows with the same '{group.Column}' have similar '{group.Target}' values (correlation {group.Correlation:0.00}). These related rows occur on both sides of the split. As a result, the {Scores(hasRandomHoldout, folds?.Group)} are probably too optimistic for unseen values of '{group.Column}'. {groupFix(group.Column)}"
            ),
        ];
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

    private static TrainingWarning Warn(string code, DependentColumn found, string message) =>
        new()
        {
            Code = code,
            Column = found.Column,
            Message = message,
        };
}
