using System.Text.Json;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>The column types that Hugging Face's <c>datasets</c> library keeps in a Parquet file's metadata.</summary>
internal sealed class HuggingFaceFeatures
{
    public const string Key = "huggingface";

    private readonly JsonElement _features;

    public HuggingFaceFeatures(IReadOnlyDictionary<string, string> metadata)
    {
        try
        {
            _features = Find(
                JsonSerializer.Deserialize<JsonElement>(metadata.GetValueOrDefault(Key, "{}")),
                "info",
                "features"
            );
        }
        catch (JsonException)
        {
            // The file is then read by its Parquet types alone.
            _features = default;
        }
    }

    /// <summary>Returns the metadata that marks the image columns. The library infers the other columns.</summary>
    public static string Write(IEnumerable<DatasetColumn> schema)
    {
        var features = schema
            .Where(column => column.Kind is ColumnKind.ImageFile)
            .ToDictionary(column => column.Name, _ => new { _type = "Image" });
        return JsonSerializer.Serialize(new { info = new { features } });
    }

    public bool IsImage(string column) => Find(_features, column, "_type").ToString() == "Image";

    /// <summary>Returns the names of a <c>ClassLabel</c> column's classes, also for a list of them, or null for another column.</summary>
    public string[]? FindClassNames(string column) =>
        new[]
        {
            Find(_features, column, "names"),
            Find(_features, column, "feature", "names"),
        }.FirstOrDefault(found => found.ValueKind is JsonValueKind.Array)
            is { ValueKind: JsonValueKind.Array } names
            ? [.. names.EnumerateArray().Select(name => name.ToString())]
            : null;

    private static JsonElement Find(JsonElement root, params string[] path) =>
        path.Aggregate(root, (parent, name) =>
            parent.ValueKind is JsonValueKind.Object && parent.TryGetProperty(name, out var child)
                ? child
                : default
        );
}
