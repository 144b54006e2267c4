using System.Text.Json;
using OrleansMl.Contracts;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>Reads the members of a <c>tokenizer.json</c> file, where null and absent mean the same.</summary>
internal static class TokenizerJson
{
    public static JsonElement? Optional(this JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null
            ? value
            : null;

    public static JsonElement Required(this JsonElement parent, string name) =>
        parent.Optional(name) ?? throw new FormatException($"The key '{name}' is missing.");

    public static string Text(this JsonElement parent, string name) =>
        parent.Required(name).GetString()!;

    public static bool Flag(this JsonElement parent, string name, bool fallback = false) =>
        parent.Optional(name)?.GetBoolean() ?? fallback;

    /// <summary>Flattens a component into its steps. A component of type <c>Sequence</c> has them under the key <paramref name="list"/>.</summary>
    public static IEnumerable<JsonElement> Steps(JsonElement? component, string list) =>
        component is not { } step ? []
        : step.Text("type") == "Sequence"
            ? step.Required(list).EnumerateArray().SelectMany(inner => Steps(inner, list))
        : [step];

    public static InvalidInputException Unsupported(
        string component,
        string? name,
        string supported
    ) => new($"tokenizer.json: the {component} '{name}' is not supported. Supported: {supported}.");
}
