using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Search;

/// <summary>Writes the training configuration of a forecast.</summary>
/// <param name="Target">The column to forecast.</param>
/// <param name="Time">The time columns.</param>
/// <param name="Horizon">The number of steps.</param>
public sealed record ForecastTemplate(string Target, IReadOnlyList<string> Time, int Horizon)
{
    /// <summary>The model's name; null derives it from the dataset and the target.</summary>
    public string? Model { get; init; }

    public IReadOnlyList<string> Series { get; init; } = [];

    public IReadOnlyList<string> Known { get; init; } = [];

    /// <summary>Further keys of the output, with their values.</summary>
    public IReadOnlyList<(string Key, string Value)> Settings { get; init; } = [];

    public long Seed { get; init; }

    /// <summary>Returns the YAML for a dataset.</summary>
    public string Write(DatasetVersionId dataset)
    {
        var name = new FeatureNames([]).Of(Target);
        string?[] lines =
        [
            $"model: {SearchFolds.Quote(Model ?? TrainingTemplate.ModelName(dataset.Name, name))}",
            $"dataset: {dataset}",
            "input_features: all",
            "output_features:",
            $"  - name: {SearchFolds.Quote(name)}",
            name == Target ? null : $"    column: {SearchFolds.Quote(Target)}",
            "    type: forecast",
            Time is [var column]
                ? $"    time: {SearchFolds.Quote(column)}"
                : WriteList("time", Time),
            WriteList("series", Series),
            $"    horizon: {Horizon}",
            WriteList("known", Known),
            .. Settings.Select(setting => $"    {setting.Key}: {SearchFolds.Quote(setting.Value)}"),
            $"trainer: {{ seed: {Seed} }}",
        ];
        return string.Concat(lines.OfType<string>().Select(line => line + '\n'));
    }

    private static string? WriteList(string key, IReadOnlyList<string> columns) =>
        columns.Count == 0
            ? null
            : $"    {key}: [{string.Join(", ", columns.Select(SearchFolds.Quote))}]";
}
