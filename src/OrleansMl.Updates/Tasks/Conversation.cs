using System.Text.Json;

namespace OrleansMl.Updates.Tasks;

/// <summary>Reads a chat as JSON: a list of objects with <c>role</c> and <c>content</c>, or with ShareGPT's <c>from</c> and <c>value</c>.</summary>
public static class Conversation
{
    /// <summary>The role whose turns a model learns.</summary>
    public const string Assistant = "assistant";

    /// <summary>Returns the messages in a value, or null if it is anything else.</summary>
    public static IReadOnlyList<JsonElement>? Parse(ReadOnlySpan<char> value)
    {
        // Every prompt is asked this, so most must be ruled out without a parser.
        if (value.Trim() is not ['[', .. var items, ']'] || items.TrimStart() is not ['{', ..])
            return null;

        try
        {
            var messages = JsonElement.Parse(value).EnumerateArray().ToList();
            return messages.TrueForAll(message => RoleOf(message) is not null) ? messages : null;
        }
        // A name or role with half a surrogate pair cannot be read as a string.
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Returns a message's role as chat templates name it, or null if the value is no message.</summary>
    public static string? RoleOf(JsonElement message)
    {
        if (Member(message, "role") is { ValueKind: JsonValueKind.String } role)
            return (Member(message, "content") ?? Member(message, "tool_calls")) is null
                ? null
                : role.GetString();

        if (
            Member(message, "from") is not { ValueKind: JsonValueKind.String } from
            || Member(message, "value") is null
        )
            return null;

        return from.GetString() switch
        {
            "human" => "user",
            "gpt" => Assistant,
            var other => other,
        };
    }

    /// <summary>Returns a message's content, or null if it has none.</summary>
    public static JsonElement? ContentOf(JsonElement message) =>
        Member(message, "content") ?? Member(message, "value");

    private static JsonElement? Member(JsonElement message, string name) =>
        message.ValueKind is JsonValueKind.Object && message.TryGetProperty(name, out var value)
            ? value
            : null;
}
