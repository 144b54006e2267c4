using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Typed;

/// <summary>Writes the training configuration that options in C# stand for.</summary>
internal static class TrainingDocument
{
    private static readonly JsonSerializerOptions Readable = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };
    private static readonly int[] DefaultLayers = [64, 32];

    /// <exception cref="InvalidInputException">The label's type or an option does not fit the others.</exception>
    public static string ForTraining<TRow>(
        string model,
        string dataset,
        RowMember label,
        TrainingOptions<TRow> options
    )
    {
        if (options is { HiddenLayers: not null, Kind: not ModelKind.Network })
            throw new InvalidInputException(
                $"{nameof(options.HiddenLayers)} needs the kind {ModelKind.Network}, got {options.Kind}."
            );

        var type = TypeOf(label, options.Classify);
        var document = Begin(model, dataset, label, type);
        if (options.UseText)
            document["input_features"] = new JsonObject { ["text"] = true };
        document["cross_validation"] = options.Folds;

        if (options.Kind is ModelKind.Trees)
        {
            document["model_type"] = "trees";
            document["trees"] = Section(
                ("num_iterations", options.Iterations),
                ("learning_rate", options.LearningRate)
            );
            return Write(document, options.Yaml);
        }

        if (options.Kind is ModelKind.Network)
            document["combiner"] = Section(
                ("type", "concat"),
                ("hidden", JsonSerializer.SerializeToNode(options.HiddenLayers ?? DefaultLayers))
            );
        var optimizer = options.LearningRate is null
            ? null
            : Section(("type", "adam"), ("learning_rate", options.LearningRate));
        document["trainer"] = Section(("epochs", options.Iterations), ("optimizer", optimizer));
        return Write(document, options.Yaml);
    }

    /// <param name="isRegression">Whether the model predicts a quantity.</param>
    public static string ForOnlineLearning(
        string model,
        string topic,
        RowMember label,
        bool isRegression,
        OnlineLearningOptions options
    )
    {
        var document = Begin(model, options.Dataset ?? model, label, TypeOf(label, !isRegression));
        document["start_from"] = $"{model}@latest";
        document["online"] = Section(("topic", topic), ("version_every", options.VersionEvery));
        return Write(document, options.Yaml);
    }

    private static string TypeOf(RowMember label, bool classify) =>
        label.Kind switch
        {
            ColumnKind.Boolean => "binary",
            ColumnKind.Text => "category",
            ColumnKind.Integer when classify => "category",
            ColumnKind.Integer or ColumnKind.Number when !classify => "number",
            _ => throw new InvalidInputException(
                $"The label {label.Place} has the type {label.Type.Name}: expected a bool, enum, string or {(classify ? "integer" : "number")}."
            ),
        };

    private static JsonObject Begin(string model, string dataset, RowMember label, string type) =>
        new()
        {
            ["model"] = model,
            ["dataset"] = dataset,
            ["input_features"] = "all",
            ["output_features"] = new JsonArray(Section(("name", label.Column), ("type", type))),
        };

    private static JsonObject? Section(params (string Key, JsonNode? Value)[] entries) =>
        Array.FindAll(entries, entry => entry.Value is not null) is [_, ..] given
            ? new JsonObject(given.Select(entry => KeyValuePair.Create(entry.Key, entry.Value)))
            : null;

    // The user's lines come first, so that errors name their line numbers. JSON is valid YAML.
    private static string Write(JsonObject document, string? yaml)
    {
        var text = new StringBuilder(yaml is null ? "" : $"{yaml.TrimEnd()}\n");
        var own = $"{text}"
            .Split('\n')
            .Select(line => line.Split(':')[0].TrimEnd())
            .ToHashSet(StringComparer.Ordinal);
        if (own.Contains("model") || own.Contains("dataset"))
            throw new InvalidInputException(
                "Yaml: the keys 'model' and 'dataset' are set from the arguments. Remove them."
            );

        foreach (
            var (key, value) in document.Where(entry =>
                entry.Value is not null && !own.Contains(entry.Key)
            )
        )
            text.Append(key).Append(": ").Append(value!.ToJsonString(Readable)).Append('\n');
        return $"{text}";
    }
}
