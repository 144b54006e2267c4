using System.Text.Json;

namespace OrleansMl.Data.Datasets.Lakes.Delta;

/// <summary>Reads actions, which differ slightly between JSON commits and Parquet checkpoints.</summary>
internal static class DeltaJsonExtensions
{
    public static JsonElement? Find(this JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var value) && value.ValueKind is not JsonValueKind.Null
            ? value
            : null;

    public static JsonElement Require(this JsonElement parent, string name) =>
        parent.Find(name) ?? throw new InvalidDataException($"the field '{name}' is missing");

    public static string RequireText(this JsonElement parent, string name) =>
        parent.Require(name).GetString()!;

    public static List<string> FindTexts(this JsonElement parent, string name) =>
        [.. parent.Find(name)?.EnumerateArray().Select(item => item.GetString() ?? "") ?? []];

    /// <summary>Reads an object, or a checkpoint's list of keys and values. Column names are case-insensitive.</summary>
    public static Dictionary<string, string?> ToMap(this JsonElement map)
    {
        var entries =
            map.ValueKind is JsonValueKind.Array
                ? map.EnumerateArray()
                    .Select(entry => entry.EnumerateObject().Select(part => part.Value).ToList())
                    .Select(entry => (Key: entry[0].ToString(), Value: entry[^1]))
                : map.EnumerateObject().Select(member => (Key: member.Name, member.Value));
        var values = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        foreach (var (key, value) in entries)
            values[key] = value.ValueKind is JsonValueKind.Null ? null : value.ToString();
        return values;
    }
}
