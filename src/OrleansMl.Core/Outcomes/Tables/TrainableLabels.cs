using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Outcomes.Tables;

/// <summary>Checks whether a table's labels differ enough to train a model on them.</summary>
public static class TrainableLabels
{
    private const int MinClassRows = 5;

    public static bool Vary(RetrainedTask task, DatasetManifest dataset)
    {
        var labels = dataset
            .Statistics.SelectMany(split => split.Columns)
            .Where(column => column.Column == task.Label)
            .ToList();
        return task.IsClassifier
            ? labels
                .SelectMany(split => split.Values)
                .GroupBy(each => each.Value)
                .Count(counts => counts.Sum(each => each.Count) >= MinClassRows) > 1
            : labels.Min(split => split.Minimum) < labels.Max(split => split.Maximum);
    }
}
