using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Privacy;

/// <summary>Detects misspelled categories under <c>privacy.columns</c>, which would silently disable an input.</summary>
public static class UndeclaredCategories
{
    // Omitting rare categories is usually deliberate.
    private const int MaxPercent = 20;

    /// <summary>
    /// Returns a note for each text column whose declaration misses many rows. The notes depend on the rows, so they are only for the
    /// submitter, and must not be stored with the run or its version.
    /// </summary>
    /// <param name="dataset">The manifest with its real statistics. A private dataset is never inspected.</param>
    public static IEnumerable<string> Notes(TrainingConfig config, DatasetManifest dataset)
    {
        if (config.Privacy is null || dataset.Policy is not null)
            yield break;

        var train = dataset.Statistics.FirstOrDefault(split => split.Split == "train");
        foreach (var column in train?.Columns ?? [])
        {
            if (
                !config.Privacy.Columns.TryGetValue(column.Column, out var declared)
                || !IsTextCategory(column.Column)
            )
                continue;

            var unlisted = column
                .Values.ExceptBy(declared.Values, value => value.Value)
                .Sum(value => value.Count);
            if (unlisted * 100 > column.Count * MaxPercent)
                yield return $"More than {MaxPercent}% of the values of '{column.Column}' are not listed under privacy.columns, so the model cannot learn from them. Check the spelling and letter case of the listed values.";
        }

        bool IsTextCategory(string name) =>
            dataset.Schema.Any(column => column.Name == name && column.Kind is ColumnKind.Text)
            && DeclaredStatistics
                .ListFeatures(config)
                .All(feature => feature.Column != name || feature.Type is FeatureType.Category);
    }
}
