using System.Text.Json;
using OrleansMl.Contracts;

namespace OrleansMl.Core.ModelImport;

/// <summary>A value in one of a model folder's JSON files. A missing value reads as null, and one of the wrong type is an error that names it.</summary>
internal readonly record struct ConfigValue(string File, string Path, JsonElement? Json)
{
    public bool Exists => Json is not null;

    public JsonValueKind? Kind => Json?.ValueKind;

    public ConfigValue this[string key] =>
        new(
            File,
            $"{Path}.{key}".TrimStart('.'),
            As(JsonValueKind.Object, "an object") is { } members
            && members.TryGetProperty(key, out var member)
            && member.ValueKind != JsonValueKind.Null
                ? member
                : null
        );

    public static ConfigValue Parse(string file, string? text)
    {
        try
        {
            return new(file, "", text is null ? null : JsonElement.Parse(text));
        }
        catch (JsonException error)
        {
            throw new InvalidInputException($"{file} is not valid JSON: {error.Message}", error);
        }
    }

    public string? Text() => As(JsonValueKind.String, "a string")?.GetString();

    public double? Number() => As(JsonValueKind.Number, "a number")?.GetDouble();

    /// <summary>Saturates, because transformers writes 1e30 for an unlimited length.</summary>
    public int? Integer() => Number() is { } number ? int.CreateSaturating(number) : null;

    public bool? Flag() =>
        Kind is JsonValueKind.False ? false : As(JsonValueKind.True, "true or false")?.GetBoolean();

    public IReadOnlyList<ConfigValue> Items()
    {
        var file = File;
        var path = Path;
        return As(JsonValueKind.Array, "a list")
            ?.EnumerateArray()
            .Select((item, i) => new ConfigValue(file, $"{path}[{i}]", item))
            .ToList()
            ?? [];
    }

    public IReadOnlyList<(string Key, ConfigValue Value)> Entries()
    {
        var file = File;
        var path = Path;
        return As(JsonValueKind.Object, "an object")
            ?.EnumerateObject()
            .Select(entry =>
                (
                    entry.Name,
                    new ConfigValue(file, $"{path}.{entry.Name}".TrimStart('.'), entry.Value)
                )
            )
            .ToList()
            ?? [];
    }

    public InvalidInputException Invalid(string expected, string advice = "")
    {
        var actual = Json?.GetRawText() ?? "nothing";
        return new(
            $"{File}: {(Path.Length > 0 ? $"{Path}: " : "")}expected {expected}, got {(actual.Length > 80 ? $"{actual[..80]}…" : actual)}. {advice}".TrimEnd()
        );
    }

    private JsonElement? As(JsonValueKind kind, string expected) =>
        !Exists || Kind == kind ? Json : throw Invalid(expected);
}
