using System.Text.Json.Nodes;

namespace OrleansMl.Client.Code;

/// <summary>The options that scripts and notebooks share.</summary>
public record CodeRunOptions
{
    /// <summary>The file to run, as a path within the folder. Default: the file itself, or a folder's <c>main.py</c> or <c>__main__.py</c>.</summary>
    public string? Entry { get; init; }

    /// <summary>Named values for the code.</summary>
    public JsonObject Parameters { get; init; } = [];

    /// <summary>Maps names to dataset versions such as <c>orders@3</c>. The code finds each dataset in <c>OML_DATA_DIR</c> as <c>NAME.parquet</c>.</summary>
    public IReadOnlyDictionary<string, string> Datasets { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The name of an additional column with each row's split; null adds none.</summary>
    public string? SplitColumn { get; init; }

    /// <summary>One of the environments that the operator has configured. Default <c>default</c>.</summary>
    public string? Environment { get; init; }

    /// <summary><c>cpu</c> (default), <c>cuda</c> or <c>auto</c>.</summary>
    public string? Accelerator { get; init; }

    /// <summary>Labels that the silo must have.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The time limit of each attempt, rounded up to seconds. Default: the silo's limit.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The memory limit of each worker, such as <c>4GiB</c>. Default: the silo's limit.</summary>
    public string? Memory { get; init; }

    /// <summary>The number of retries if the code fails, 0 to 20.</summary>
    public int Retries { get; init; }

    /// <summary>The task's ID. To run in a project, prefix the ID with the project's name, as in <c>shop.report-1</c>. Default: a new ID.</summary>
    public string? WorkId { get; init; }

    /// <summary>The priority, -100 to 100; higher values run sooner.</summary>
    public int Priority { get; init; }

    /// <summary>How long the task and its files are kept after it ends. Default 7 days.</summary>
    public TimeSpan? KeepFor { get; init; }

    /// <summary>Returns the task's document.</summary>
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
            ? $"{Math.Ceiling(limit.TotalSeconds):0}s"
            : $"{Math.Ceiling(limit.TotalMinutes):0}m";

    private static JsonObject? ToJson(IReadOnlyDictionary<string, string> entries) =>
        entries.Count == 0
            ? null
            : new JsonObject(
                entries.Select(entry => KeyValuePair.Create(entry.Key, (JsonNode?)entry.Value))
            );
}
