using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using static System.FormattableString;

namespace OrleansMl.Core.Search;

/// <summary>Writes the training configuration of a recommender.</summary>
public static class RecommendationTemplate
{
    private static readonly string[] RatingWords = ["rating", "star", "score"];

    /// <param name="model">The model's name; null derives it from the dataset and the item column.</param>
    public static string Write(
        DatasetManifest dataset,
        string item,
        string user,
        string? time,
        string? topic,
        string? model
    )
    {
        var name = new FeatureNames([]).Of(item);
        var ratings = FindRatings(dataset, [item, user, time]);
        string?[] lines =
        [
            $"model: {SearchFolds.Quote(model ?? TrainingTemplate.ModelName(dataset.Id.Name, name))}",
            $"dataset: {dataset.Id}",
            time is null ? null : $"time: {SearchFolds.Quote(time)}",
            "output_features:",
            $"  - name: {SearchFolds.Quote(name)}",
            name == item ? null : $"    column: {SearchFolds.Quote(item)}",
            "    type: recommendation",
            $"    user: {SearchFolds.Quote(user)}",
            topic is null ? null : $"    topic: {SearchFolds.Quote(topic)}",
            ratings is var (column, good)
                ? Invariant(
                    $"    interest: {{ column: {SearchFolds.Quote(column)}, min: {good} }} # this column holds ratings; without this line, a bad rating counts as interest too"
                )
                : null,
        ];
        return string.Concat(lines.OfType<string>().Select(line => line + '\n'));
    }

    /// <summary>Finds a column that is named like ratings and has a scale of 5 or 10, and the lowest good rating.</summary>
    private static (string Column, double Good)? FindRatings(
        DatasetManifest dataset,
        string?[] used
    )
    {
        var found =
            from column in dataset.Statistics.SelectMany(split => split.Columns)
            where
                !used.Contains(column.Column)
                && RatingWords.Any(word =>
                    column.Column.Contains(word, StringComparison.OrdinalIgnoreCase)
                )
            group column by column.Column into splits
            let top = splits.Max(split => split.Maximum)
            let good = top is 5 ? 4 : 7
            where
                top is 5 or 10
                && splits.Min(split => split.Minimum) is >= 0 and var low
                && low < good
            select ((string, double)?)(splits.Key, good);
        return found.FirstOrDefault();
    }
}
