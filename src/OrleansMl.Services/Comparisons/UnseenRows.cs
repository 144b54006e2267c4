using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Comparisons.Rows;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Training;

namespace OrleansMl.Services.Comparisons;

/// <summary>
/// Finds a dataset version with rows that neither version was trained on. The test rows of one model version can be training rows of later
/// ones, if the dataset is split by time or if they were refitted. <see cref="ComparedRows"/> then selects the rows.
/// </summary>
internal static class UnseenRows
{
    /// <summary>Returns the rows to compare on: the given ones, or those of a model that was trained on their test split.</summary>
    /// <exception cref="InvalidInputException">The document names a version whose test rows a model was trained on.</exception>
    public static async Task<DatasetManifest> ChooseAsync(
        IGrainFactory grains,
        DatasetManifest rows,
        IReadOnlyList<ModelVersionSnapshot> models,
        EvaluateDocument document,
        CancellationToken cancellationToken
    )
    {
        if (document.Split != "test")
            return rows;

        var hasRefit = models.Any(model => TrainedRows.IncludeTestRows(model.Lineage.Seen));
        foreach (var model in models)
        {
            var source = JoinedRows.SourceOf(rows) ?? rows.Id;
            if (
                await VersionRows.FindSeenAsync(grains, model, cancellationToken) is not { } seen
                || seen.Dataset.Name != source.Name
            )
                continue;

            var hasLearnedPeriod =
                seen.Until is { } until
                && rows.Splits is { Time: not null, ValidationUntil: { } testStart }
                && TrainedRows.IsAfter(until, testStart);
            var hasNewerRows =
                hasRefit && document.Dataset is null && seen.Dataset.Version > source.Version;
            if (
                !(hasLearnedPeriod || hasNewerRows)
                || await grains
                    .GetGrain<IDatasetGrain>(seen.Dataset.Name)
                    .DescribeVersionAsync(seen.Dataset.Version, cancellationToken)
                    is not { } trained
                || trained.Splits.Time != rows.Splits.Time
            )
                continue;

            if (document.Dataset is not null)
                throw new InvalidInputException(
                    $"dataset: {model.Id} was trained on test rows of {rows.Id}, so a comparison on those rows would be biased. The dataset is split by the time column '{rows.Splits.Time}', so old test rows become training rows as newer data is added. Set 'dataset' to {trained.Id} or a later version, or omit 'dataset'."
                );
            rows = trained;
        }
        return rows;
    }

    /// <summary>Rejects a promotion that would by default compare an imported version with another on its own training data.</summary>
    /// <exception cref="InvalidInputException">The promotion must name a dataset.</exception>
    public static void RequireHoldOut(
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest rows,
        EvaluateDocument document
    )
    {
        // A split that came with the data is probably the one that training used.
        if (
            document is PromoteDocument { Dataset: null }
            && rows.Splits.Kind is not SplitKind.Given
            && models is [var model, var other]
            && model.Id != other.Id
            && Warn(model, rows) is { } warning
        )
            throw new InvalidInputException(
                $"dataset: {warning} If you are sure that the model never saw the split '{document.Split}', confirm this by setting 'dataset' to {rows.Id}."
            );
    }

    /// <summary>Returns a warning if a version may have been trained on all of these rows; otherwise null.</summary>
    public static string? Warn(ModelVersionSnapshot model, DatasetManifest rows)
    {
        if (model.Lineage.Dataset is not { } trained || trained.Name != rows.Id.Name)
            return null;

        if (TaskRegistry.Of(model.Signature).Windows?.HasOnlyBacktest(model.Evaluations) is true)
            return $"{model.Id} forecasts, and was trained on all rows of {trained}, so its scores on those rows are too optimistic. Import the dataset with --time and a test split.";

        if (ComparedRows.MayRepeatLearnedRows(model, rows))
            return $"{model.Id} has learned test rows of {trained}, and the dataset was imported again since. If {rows.Id} repeats those rows, the scores of {model.Id} are too optimistic. Append new rows instead.";

        return model.Lineage is { Run: null, Config: null }
            ? $"{model.Id} was trained outside the cluster on {trained}, so the evaluated rows of {rows.Id} may be training rows. The scores may therefore be too optimistic. Use a separate hold-out dataset: set 'dataset' to its name and 'split' to 'all'."
            : null;
    }
}
