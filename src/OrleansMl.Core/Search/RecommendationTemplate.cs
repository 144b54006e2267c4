using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Search;

/// <summary>Writes the training configuration of a recommender.</summary>
public static class RecommendationTemplate
{
    /// <param name="model">The model's name; null derives it from the dataset and the item column.</param>
    public static string Write(
        DatasetVersionId dataset,
        string item,
        string user,
        string? time,
        string? topic,
        string? model
    )
    {
        var name = new FeatureNames([]).Of(item);
        string?[] lines =
        [
            $"model: {SearchFolds.Quote(model ?? TrainingTemplate.ModelName(dataset.Name, name))}",
            $"dataset: {dataset}",
            time is null ? null : $"time: {SearchFolds.Quote(time)}",
            "output_features:",
            $"  - name: {SearchFolds.Quote(name)}",
            name == item ? null : $"    column: {SearchFolds.Quote(item)}",
            "    type: recommendation",
            $"    user: {SearchFolds.Quote(user)}",
            topic is null ? null : $"    topic: {SearchFolds.Quote(topic)}",
        ];
        return string.Concat(lines.OfType<string>().Select(line => line + '\n'));
    }
}
