using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>The sizes of a dataset on which the defaults depend.</summary>
internal static class DatasetSizes
{
    public static long RowsOf(DatasetManifest dataset, string split) =>
        dataset.Statistics.FirstOrDefault(s => s.Split == split)?.Rows ?? 0;

    /// <summary>Counts the scores that a model computes for a row.</summary>
    public static int CountOutputs(TrainingConfig config, DatasetManifest dataset) =>
        config.Outputs.Sum(output =>
            output.Preprocessing is TagPreprocessing tags ? tags.MaxValues
            : output.Type is FeatureType.Category or FeatureType.Ordinal
                ? dataset
                    .Statistics.SelectMany(split => split.Columns)
                    .Where(column => column.Column == output.Column)
                    .Select(column => column.Values.Count)
                    .DefaultIfEmpty()
                    .Max()
            : 1
        );
}
