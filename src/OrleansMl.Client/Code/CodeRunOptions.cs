using System.Text.Json.Nodes;
using static System.FormattableString;

namespace OrleansMl.Client.Code;

/// <summary>The options that scripts and notebooks share.</summary>
public record CodeRunOptions
{
    /// <summary>
    /// The file to run, as a path within the uploaded folder. The default is <c>main.py</c> or <c>__main__.py</c>. If you upload only one
    /// file, that file runs.
    /// </summary>
    public string? Entry { get; init; }

    /// <summary>The parameters that are passed to the script or notebook, by name.</summary>
    public JsonObject Parameters { get; init; } = [];

    /// <summary>
    /// The datasets that the code reads. Each key is a name of your choice, and each value is a dataset version such as <c>orders@3</c>.
    /// Your code finds each dataset at <c>$OML_DATA_DIR/NAME.parquet</c>.
    /// </summary>
    public IReadOnlyDictionary<string, string> Datasets { get; init; } =
        new Dictionary<string, string>();

    /// <summary>
    /// The name of an extra column to add to each dataset that your code receives. This column holds the row's split: train, validation or test. If the name is
    /// null, no column is added.
    /// </summary>
    public string? SplitColumn { get; init; }

    /// <summary>
    /// The name of the environment in which the code runs. The cluster's operator defines the available environments. The default is the
    /// environment named <c>default</c>.
    /// </summary>
    public string? Environment { get; init; }

    /// <summary>The type of device on which the code runs: <c>cpu</c> (the default), <c>cuda</c> or <c>auto</c>.</summary>
    public string? Accelerator { get; init; }

    /// <summary>Restricts where the code runs: only silos with these labels are used.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The time limit of each attempt, rounded up to seconds. By default, the limit configured on the silo applies.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The memory limit of each worker, such as <c>4GiB</c>. By default, the limit configured on the silo applies.</summary>
    public string? Memory { get; init; }

    /// <summary>The number of retries if the code fails, 0 to 20.</summary>
    public int Retries { get; init; }

    /// <summary>The task's ID. To run the task in a project, prefix the ID with the project's name, as in <c>shop.report-1</c>. By default, a new ID is generated.</summary>
    public string? WorkId { get; init; }

    /// <summary>The scheduling priority, from -100 to 100. Work with a higher priority runs sooner.</summary>
    public int Priority { get; init; }

    /// <summary>How long the task and its files are kept after it ends. By default, the task is kept for 7 days.</summary>
    public TimeSpan? KeepFor { get; init; }

    /// <summary>Returns these options as the JSON document that defines the task.</summary>
    /// <param name="code">The ID of the uploaded code.</param>
    /// <param name="entry">The file to run.</param>
    public virtual JsonObject ToDocument(string code, string entry)
    {
        (string Key, JsonNode? Value)[] keys =
        [
            ("code", code),
            ("entry", entry),
            ("parameters", Parameters.Count > 0 ? Parameters.DeepClone() : null),
            ("datasets", ToJson(Datasets)),
            ("split_column", SplitColumn),
            ("environment", Environment),
            ("accelerator", Accelerator),
            ("labels", ToJson(Labels)),
            ("timeout", Timeout is { } limit ? Format(limit) : null),
            ("memory", Memory),
            ("retries", Retries == 0 ? null : Retries),
        ];
        return new JsonObject(
            keys.Where(key => key.Value is not null)
                .Select(key => KeyValuePair.Create(key.Key, key.Value))
        );
    }

    // A duration has at most six digits.
    private protected static string Format(TimeSpan limit) =>
        limit.TotalSeconds < 999_999
            ? Invariant($"{Math.Ceiling(limit.TotalSeconds):0}s")
            : Invariant($"{Math.Ceiling(limit.TotalMinutes):0}m");

    private static JsonObject? ToJson(IReadOnlyDictionary<string, string> entries) =>
        entries.Count == 0
            ? null
            : new JsonObject(
                entries.Select(entry => KeyValuePair.Create(entry.Key, (JsonNode?)entry.Value))
            );
}
