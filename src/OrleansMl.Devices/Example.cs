using System.Text.Json;
using OrleansMl.Contracts;

namespace OrleansMl.Devices;

/// <summary>
/// One example's raw values by column name. A value is a number, a boolean, a string, a date, an array of them, a <see cref="DecodedImage"/>, or
/// null if it is missing.
/// </summary>
/// <example><code>new Example { ["text"] = "My card has not arrived", ["intent"] = "card_arrival" }</code></example>
public sealed class Example() : Dictionary<string, object?>(StringComparer.Ordinal)
{
    /// <summary>Reads a JSON array of objects. An image is written as nested arrays of the shape [height, width] or [height, width, channels].</summary>
    /// <exception cref="JsonException">The text is not JSON.</exception>
    /// <exception cref="InvalidInputException">The JSON is not an array of objects.</exception>
    public static IReadOnlyList<Example> ParseJson(string json)
    {
        using var document = JsonDocument.Parse(json);
        return
            FromJson(document.RootElement) is object?[] items && items.All(item => item is Example)
            ? [.. items.Cast<Example>()]
            : throw new InvalidInputException("Expected a JSON array with one object per example.");
    }

    internal static object? FromJson(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.String => value.GetString(),
            JsonValueKind.Number when value.TryGetInt64(out var integer) => integer,
            JsonValueKind.Number => value.GetDouble(),
            JsonValueKind.True or JsonValueKind.False => value.GetBoolean(),
            JsonValueKind.Array => value.EnumerateArray().Select(FromJson).ToArray(),
            JsonValueKind.Object => FromObject(value),
            _ => null,
        };

    private static Example FromObject(JsonElement value)
    {
        var example = new Example();
        foreach (var property in value.EnumerateObject())
            example[property.Name] = FromJson(property.Value);
        return example;
    }
}
