using System.Text.Json;
using OrleansMl.Contracts;
using static System.FormattableString;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>Reads the members of a <c>tokenizer.json</c> file, where null and absent mean the same.</summary>
internal static class TokenizerJson
{
    // Each step passes over the text, and each pre-tokenizer calls the next.
    private const int MaxSteps = 256;

    private const int MaxSpecialTokens = 4_096;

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
        AtMost(Flatten(component, list), MaxSteps, list);

    /// <summary>Reads a template's tokens. A short file can repeat a long list of them many times.</summary>
    public static List<T> SpecialTokens<T>(IEnumerable<T> tokens) =>
        AtMost(tokens, MaxSpecialTokens, "special tokens in a template");

    private static List<T> AtMost<T>(IEnumerable<T> items, int limit, string name)
    {
        var first = items.Take(limit + 1).ToList();
        return first.Count <= limit
            ? first
            : throw new FormatException(
                Invariant($"Expected at most {limit:N0} {name}, got more.")
            );
    }

    private static IEnumerable<JsonElement> Flatten(JsonElement? component, string list) =>
        component is not { } step ? []
        : step.Text("type") == "Sequence"
            ? step.Required(list).EnumerateArray().SelectMany(inner => Flatten(inner, list))
        : [step];

    public static InvalidInputException Unsupported(
        string component,
        string? name,
        string supported
    ) => new($"tokenizer.json: the {component} '{name}' is not supported. Supported: {supported}.");
}
