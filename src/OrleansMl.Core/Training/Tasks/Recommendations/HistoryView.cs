using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;
using static OrleansMl.Core.Training.Tasks.Recommendations.RecommendationPlan;

namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>Defines the feature view with a recommender's histories.</summary>
/// <param name="path">The key of the configuration that names a view.</param>
internal sealed class HistoryView(string path) : ITaskViewSource
{
    private const string Suffix = "-history";

    // The stored description tells a model's own view from a user's view with a similar name.
    private const string Description = "The users' events for the recommender ";

    private static readonly JsonSerializerOptions Readable = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public string NameOf(string model) =>
        model[..Math.Min(model.Length, ResourceName.MaxLength - Suffix.Length)] + Suffix;

    public bool CanRead(IEnumerable<string> features) => features.Contains(HistoryInput);

    public string? FindModel(string view, string description) =>
        description.StartsWith(Description, StringComparison.Ordinal)
        && description[Description.Length..] is [.. var model, '.']
        && NameOf(model) == view
            ? model
            : null;

    /// <summary>Returns the view that the configuration names, or else the model's own.</summary>
    public TaskView Of(TrainingConfig config)
    {
        var output = config.Outputs[0];
        var own = NameOf(config.Model);
        var view = new TaskView(
            output.History ?? own,
            path,
            output.Interest is null ? [HistoryInput] : [HistoryInput, SeenInput]
        );

        // The configuration of an earlier run pins the model's own view, which must follow the other settings.
        return view.Name == own
            ? view with
            {
                Define = dataset => Define(config, dataset),
                Topic = output.Topic,
            }
            : view;
    }

    private static string Define(TrainingConfig config, DatasetManifest dataset)
    {
        var output = config.Outputs[0];
        var time = RecommendationTask.TimeOf(config, dataset);
        var all = Feature(output.Interest is null ? HistoryInput : SeenInput, output.Column);
        JsonArray features = [all];
        if (output.Interest is { } interest)
        {
            var ofInterest = Feature(
                HistoryInput,
                $"CASE WHEN {ToSql(interest, KindOf(interest.Column))} THEN CAST({Quote(output.Column, '"')} AS VARCHAR) END"
            );
            // An event can turn a column of integers into text, and the view must still be valid then.
            ofInterest["type"] = "text";
            features.Insert(0, ofInterest);
        }

        (string Key, JsonNode? Value)[] entries =
        [
            ("description", $"{Description}{config.Model}."),
            ("dataset", dataset.Id.Name),
            ("topic", output.Topic),
            ("keys", new JsonArray(output.User)),
            ("time", time),
            // The table needs no column of publication times then.
            ("available_at", output.Topic is null ? null : time),
            ("consistent", output.Topic is null ? null : true),
            ("features", features),
        ];
        return string.Concat(
            entries
                .Where(entry => entry.Value is not null)
                .Select(entry => $"{entry.Key}: {entry.Value!.ToJsonString(Readable)}\n")
        );

        ColumnKind? KindOf(string column) =>
            dataset.Schema.FirstOrDefault(each => each.Name == column)?.Kind;
    }

    private static JsonObject Feature(string name, string value) =>
        new()
        {
            ["name"] = name,
            ["value"] = value,
            ["aggregation"] = "history",
        };

    private static string ToSql(InterestCondition interest, ColumnKind? kind)
    {
        var column = Quote(interest.Column, '"');
        if (interest.Min is not { } min)
            return $"CAST({column} AS VARCHAR) IN ({string.Join(", ", interest.Values.Select(value => Quote(value, '\'')))})";

        return string.Create(
            CultureInfo.InvariantCulture,
            $"{(kind is ColumnKind.Boolean ? $"CAST({column} AS INTEGER)" : column)} >= {min}"
        );
    }

    private static string Quote(string text, char quote) =>
        $"{quote}{text.Replace($"{quote}", $"{quote}{quote}", StringComparison.Ordinal)}{quote}";
}
