using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Training;

namespace OrleansMl.Services.Comparisons;

/// <summary>
/// Keeps a comparison on test rows that neither version was trained on. In a dataset that is split by time, the test rows
/// of one version are training rows of later ones.
/// </summary>
internal static class UnseenRows
{
    /// <summary>Returns the rows to compare on: the given ones, or those of a model that was trained on their test split.</summary>
    /// <exception cref="InvalidInputException">The document names a version whose test rows a model was trained on.</exception>
    public static async Task<DatasetManifest> ChooseAsync(
        IGrainFactory grains,
        DatasetManifest rows,
        IEnumerable<ModelVersionSnapshot> models,
        EvaluateDocument document,
        CancellationToken cancellationToken
    )
    {
        if (document.Split != "test")
            return rows;

        foreach (var model in models)
        {
            if (
                rows.Splits is not { Time: { } time, ValidationUntil: { } testStart }
                || await TrainedPeriod.FindAsync(grains, model, cancellationToken)
                    is not { } trained
                || trained.Dataset.Id.Name != (JoinedRows.SourceOf(rows) ?? rows.Id).Name
                || trained.Dataset.Splits.Time != time
                || !new SplitKey(trained.Until.Time, trained.Until.Group).IsAfter(testStart)
            )
                continue;

            if (document.Dataset is not null)
                throw new InvalidInputException(
                    $"dataset: {model.Id} was trained on test rows of {rows.Id}, so a comparison on those rows would be biased. The dataset is split by the time column '{time}', so old test rows become training rows as newer data is added. Set 'dataset' to {trained.Dataset.Id} or a later version, or omit 'dataset'."
                );
            rows = trained.Dataset;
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

        if (
            TaskRegistry.Of(model.Signature).ReadsHistory
            && !model.Evaluations.Any(each => each.Split == "test")
        )
            return $"{model.Id} forecasts, and was trained on all rows of {trained}, so its scores on those rows are too optimistic. Import the dataset with --time and a test split.";

        return model.Lineage is { Run: null, Config: null }
            ? $"{model.Id} was trained outside the cluster on {trained}, so the evaluated rows of {rows.Id} may be training rows. The scores may therefore be too optimistic. Use a separate hold-out dataset: set 'dataset' to its name and 'split' to 'all'."
            : null;
    }
}
