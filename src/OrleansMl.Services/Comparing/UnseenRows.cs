using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparing;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Training;
using OrleansMl.Services.Training;

namespace OrleansMl.Services.Comparing;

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
                    $"dataset: {model.Id} was trained on test rows of {rows.Id}, so a comparison on those rows would be biased. The dataset is split by the time column '{time}', so newer dataset versions use older test rows for training. Set 'dataset' to {trained.Dataset.Id} or a later version, or omit 'dataset'."
                );
            rows = trained.Dataset;
        }
        return rows;
    }
}
