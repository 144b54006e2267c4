using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using static System.FormattableString;

namespace OrleansMl.Client.Typed;

/// <summary>Writes the training configuration that options in C# stand for.</summary>
internal static class TrainingDocument
{
    private const int MaxNameLength = 64;

    private static readonly TimeSpan DefaultBudget = TimeSpan.FromMinutes(1);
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
        TrainingColumns<TRow> columns
    )
    {
        var options = columns.Options;
        if (options is { HiddenLayers: not null, Kind: not ModelKind.Network })
            throw new InvalidInputException(
                $"{nameof(options.HiddenLayers)} needs the kind {ModelKind.Network}, got {options.Kind}."
            );

        if (options is { Budget: not null, Kind: not ModelKind.Auto })
            throw new InvalidInputException(
                $"{nameof(options.Budget)} needs the kind {ModelKind.Auto}, got {options.Kind}."
            );

        var type = TypeOf(label, HasClasses(label, options));
        CheckOwnKeys(options);
        if (options is { Weight: not null, Kind: not (ModelKind.Trees or ModelKind.Linear) })
            throw new InvalidInputException(
                $"{nameof(options.Weight)} needs the kind {ModelKind.Trees} or {ModelKind.Linear}, got {options.Kind}."
            );

        var threshold = Threshold(label, options.Costs);
        return options.Kind is ModelKind.Auto
            ? ForSearch(model, dataset, label, type, threshold, columns)
            : ForOutput(
                model,
                dataset,
                Output(
                    label,
                    type,
                    ("threshold", threshold),
                    ("sample_weight", columns.Roles.Weight?.Column)
                ),
                columns,
                IsKindOpen(label, options)
            );
    }

    /// <summary>Checks whether a label's numbers name classes.</summary>
    public static bool HasClasses<TRow>(RowMember label, TrainingOptions<TRow> options) =>
        options.Classify || label.Member.Has(Annotations.KeyType);

    /// <summary>Describes an output. It has its column's name, if that is a valid name of an output.</summary>
    public static JsonObject Output(
        string column,
        string type,
        params (string Key, JsonNode? Value)[] settings
    )
    {
        var isName =
            column.Length is > 0 and <= MaxNameLength
            && !char.IsAsciiDigit(column[0])
            && column.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_');
        return Section([
            ("name", isName ? column : "label"),
            ("column", isName ? null : column),
            ("type", type),
            .. settings,
        ])!;
    }

    // Callers find the prediction under the same name in every version of the label.
    private static JsonObject Output(
        RowMember label,
        string type,
        params (string Key, JsonNode? Value)[] settings
    )
    {
        var output = Output(label.FirstColumn(), type, settings);
        if (label.LabelVersion > 1)
            output["column"] = label.Column;
        return output;
    }

    public static string ForOutput<TRow>(
        string model,
        string dataset,
        JsonObject output,
        TrainingColumns<TRow> columns,
        bool isKindOpen = false
    )
    {
        var options = columns.Options;
        var document = Begin(model, dataset, output);
        if (
            Section(("text", options.UseText ? true : null), ("except", Excluded(columns))) is
            { } inputs
        )
            document["input_features"] = inputs;
        AddTimes(document, model, columns);
        document["trust_inputs"] = Trusted(options);
        document["cross_validation"] = options.Folds;

        if (options.Kind is ModelKind.Trees)
        {
            document["model_type"] = isKindOpen ? "auto" : "trees";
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

    /// <summary>Writes the configuration of a task that reads events and has no input features.</summary>
    public static string ForEvents(string model, string dataset, JsonObject output, string? time)
    {
        var document = Begin(model, dataset, output);
        document["input_features"] = null;
        document["time"] = time;
        return Write(document, yaml: null);
    }

    /// <param name="start">The reference of the version to start from.</param>
    /// <param name="isRegression">Whether the model predicts a quantity.</param>
    public static string ForOnlineLearning(
        string model,
        string start,
        string topic,
        RowMember label,
        bool isRegression,
        OnlineLearningOptions options
    )
    {
        var document = Begin(
            model,
            options.Dataset ?? model,
            Output(label.Column, TypeOf(label, !isRegression))
        );
        document["start_from"] = $"{model}@{start}";
        document["online"] = Section(("topic", topic), ("version_every", options.VersionEvery));
        return Write(document, options.Yaml);
    }

    private static string ForSearch<TRow>(
        string model,
        string dataset,
        RowMember label,
        string type,
        JsonObject? threshold,
        TrainingColumns<TRow> columns
    )
    {
        var options = columns.Options;
        var chosen = options switch
        {
            { Iterations: not null } => nameof(options.Iterations),
            { LearningRate: not null } => nameof(options.LearningRate),
            { Folds: not null } => nameof(options.Folds),
            { UseText: false } => nameof(options.UseText),
            _ => null,
        };
        if (chosen is not null)
            throw new InvalidInputException(
                $"The kind {ModelKind.Auto} chooses {chosen} itself. Remove that option."
            );

        var seconds = (long)(options.Budget ?? DefaultBudget).TotalSeconds;
        if (seconds < 1)
            throw new InvalidInputException(
                Invariant(
                    $"{nameof(options.Budget)}: expected at least a second, got {options.Budget}."
                )
            );

        var document = new JsonObject
        {
            ["model"] = model,
            ["dataset"] = dataset,
            ["targets"] = new JsonArray(label.Column),
            ["budget"] = Invariant($"{seconds}s"),

            // Without a metric for quantities, a search takes a few distinct integers as classes.
            ["optimize"] = type == "number" ? new JsonArray("rmse") : null,
            ["threshold"] = threshold,
            ["except"] = Excluded(columns),
            ["trust_inputs"] = Trusted(options),
        };
        AddTimes(document, model, columns);
        return Write(document, options.Yaml);
    }

    private static JsonArray? Excluded<TRow>(TrainingColumns<TRow> columns) =>
        columns.Excluded.Count == 0 ? null : [.. columns.Excluded.Select(JsonNode (name) => name)];

    // A nested object stands for all its columns.
    private static JsonArray? Trusted<TRow>(TrainingOptions<TRow> options) =>
        options.Trust.Count == 0
            ? null
            :
            [
                .. from trusted in options.Trust.Select(RowType.Select)
                from member in RowType.FlatMembersOf(typeof(TRow))
                where
                    member.Name == trusted.Name
                    || member.Path.Any(step => step.Name == trusted.Name)
                select (JsonNode)member.Column,
            ];

    private static void AddTimes<TRow>(
        JsonObject document,
        string model,
        TrainingColumns<TRow> columns
    )
    {
        var silence = columns.Options.DefaultOutcome;
        document["time"] = columns.Roles.Time?.Column;
        document["outcomes"] = Section(
            ("known_at", columns.Roles.KnownAt?.Column),
            ("wait", silence is { Wait: var wait } ? Duration(wait) : null),
            ("default", silence?.Label)
        );
        if (columns.Windows?.For(model) is { } events)
            document["features"] = new JsonArray([
                .. events.Views.Select(JsonNode (view) => view.Name),
            ]);
    }

    // A duration has at most six digits.
    public static string Duration(TimeSpan span) =>
        span.TotalSeconds < 1e6
            ? Invariant($"{(long)span.TotalSeconds}s")
            : Invariant($"{(long)span.TotalMinutes}m");

    private static JsonObject? Threshold(RowMember label, ErrorCosts? costs) =>
        costs switch
        {
            null => null,
            _ when label.Kind is not ColumnKind.Boolean => throw new InvalidInputException(
                $"Costs needs a bool label, but {label.Place} has the type {label.Type.Name}."
            ),
            {
                FalsePositive: > 0 and < double.PositiveInfinity,
                FalseNegative: > 0 and < double.PositiveInfinity
            } => Section(
                ("false_positive_cost", costs.FalsePositive),
                ("false_negative_cost", costs.FalseNegative)
            ),
            _ => throw new InvalidInputException(
                Invariant(
                    $"Costs: expected finite numbers above 0, got {costs.FalsePositive} and {costs.FalseNegative}."
                )
            ),
        };

    /// <summary>Rejects keys in <c>Yaml</c> that would silently undo an option.</summary>
    private static void CheckOwnKeys<TRow>(TrainingOptions<TRow> options)
    {
        (string Option, bool IsSet, string[] Keys)[] conflicts =
        [
            (nameof(options.Costs), options.Costs is not null, ["output_features", "threshold"]),
            (nameof(options.Weight), options.Weight is not null, ["output_features"]),
            (
                nameof(options.LabelVersion),
                options.LabelVersion > 1,
                ["output_features", "targets"]
            ),
            (nameof(options.Windows), options.Windows.Count > 0, ["features", "time"]),
            (nameof(options.KnownAt), options.KnownAt is not null, ["outcomes", "time"]),
        ];
        var own = KeysOf(options.Yaml);
        foreach (var (option, isSet, keys) in conflicts)
        {
            if (isSet && Array.Find(keys, own.Contains) is { } key)
                throw new InvalidInputException(
                    $"Yaml: the key '{key}' would replace the option {option}. Remove one of them."
                );
        }
    }

    private static string TypeOf(RowMember label, bool classify) =>
        label.Kind switch
        {
            ColumnKind.Boolean => "binary",
            ColumnKind.Text => "category",
            ColumnKind.Integer or ColumnKind.Number => classify ? "category" : "number",
            _ => throw new InvalidInputException(
                $"The label {label.Place} has the type {label.Type.Name}: expected a bool, enum, string or number."
            ),
        };

    /// <summary>Checks whether the class may hold free text, and no option relies on trees. The server then chooses the kind.</summary>
    private static bool IsKindOpen<TRow>(RowMember label, TrainingOptions<TRow> options) =>
        options is { HasKind: false, UseText: true, Iterations: null, LearningRate: null }
        && !KeysOf(options.Yaml).Overlaps(["trees", "start_from"])
        && RowType
            .FlatMembersOf(typeof(TRow))
            .Any(member => member.Type == typeof(string) && member.Name != label.Name);

    private static HashSet<string> KeysOf(string? yaml) =>
        (yaml ?? "")
            .Split('\n')
            .Select(line => line.Split(':')[0].TrimEnd())
            .ToHashSet(StringComparer.Ordinal);

    private static JsonObject Begin(string model, string dataset, JsonObject output) =>
        new()
        {
            ["model"] = model,
            ["dataset"] = dataset,
            ["input_features"] = "all",
            ["output_features"] = new JsonArray(output.DeepClone()),
        };

    public static JsonObject? Section(params (string Key, JsonNode? Value)[] entries) =>
        Array.FindAll(entries, entry => entry.Value is not null) is [_, ..] given
            ? new JsonObject(given.Select(entry => KeyValuePair.Create(entry.Key, entry.Value)))
            : null;

    // The user's lines come first, so that errors name their line numbers. JSON is valid YAML.
    private static string Write(JsonObject document, string? yaml)
    {
        var text = new StringBuilder(yaml is null ? "" : $"{yaml.TrimEnd()}\n");
        var own = KeysOf(yaml);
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
