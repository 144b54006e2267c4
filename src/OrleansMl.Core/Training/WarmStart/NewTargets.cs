using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>Finds outputs, classes and tags that a warm start has to learn from scratch, for which brief fine-tuning is not enough.</summary>
internal static class NewTargets
{
    /// <summary>Returns whether the training rows have any.</summary>
    public static bool AreIn(TrainingConfig config, DatasetManifest dataset, ModelStart start) =>
        config.Outputs.Any(output => IsNew(output, dataset, start));

    private static bool IsNew(OutputFeatureConfig output, DatasetManifest dataset, ModelStart start)
    {
        var column = dataset.Schema.FirstOrDefault(column => column.Name == output.Column);
        var train = dataset
            .Statistics.FirstOrDefault(split => split.Split == "train")
            ?.Columns.FirstOrDefault(statistics => statistics.Column == output.Column);
        if (column is null || train is null)
            return false;

        if (output.Preprocessing is TagPreprocessing tags)
            return TagTexts
                .Count(train, tags.SeparatorFor(train))
                .Where(tag => tag.Rows >= tags.MinCount && tag.Rows < train.Count)
                .Take(tags.MaxValues)
                .Select(tag => tag.Tag)
                .Except(
                    start
                        .Plan.Heads.Where(h => h.Tag?.Output == output.Name)
                        .Select(h => h.Tag!.Value)
                )
                .Any();

        if (start.Head(output.Name) is not { } head)
            return true;
        return head.Type is FeatureType.Category
            && column.Kind is not ColumnKind.Boolean
            && train.Values.Select(value => value.Value).Except(head.Classes).Any();
    }
}
