using System.Globalization;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Events;

/// <summary>Reads the key of an entity from an event's payload.</summary>
public static class EventKeys
{
    /// <summary>The type of the event that makes a learner's key forget.</summary>
    public const string ResetType = "oml.reset";

    /// <summary>Whether an event holds data, unlike a reset, which only names a key.</summary>
    public static bool IsData(LoggedEvent logged) => logged is not { Message.Type: ResetType };

    /// <summary>Returns the form in which field names are compared, so that <c>user_id</c> matches a class's <c>UserId</c>.</summary>
    public static string Fold(string field)
    {
        ArgumentNullException.ThrowIfNull(field);
        return field
            .Replace("_", "", StringComparison.Ordinal)
            .Replace("-", "", StringComparison.Ordinal)
            .Replace(" ", "", StringComparison.Ordinal)
            .ToUpperInvariant();
    }

    /// <summary>Returns the string or number at the reader as a key; null for any other value. 7, 7.0 and "7" are the same key.</summary>
    public static string? Read(ref Utf8JsonReader reader) =>
        reader.TokenType switch
        {
            JsonTokenType.String => ValueText.ToKey(reader.GetString()!),
            JsonTokenType.Number when reader.TryGetInt64(out var integer) => integer.ToString(
                CultureInfo.InvariantCulture
            ),
            JsonTokenType.Number
                when reader.TryGetDecimal(out var number) && decimal.IsInteger(number) =>
                number.ToString("0", CultureInfo.InvariantCulture),
            JsonTokenType.Number => Encoding.UTF8.GetString(reader.ValueSpan),
            _ => null,
        };

    /// <summary>Gives an event without a key the value of a field as its key, if it has a valid one.</summary>
    public static EventMessage WithKey(EventMessage message, string field)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (message.Key is not null || !message.IsJson)
            return message;

        var key = Find(message.Data.Span, field);
        return
            key is { Length: > 0 and <= EventMessage.MaxTextLength }
            && !key.Contains('\0', StringComparison.Ordinal)
            ? message with
            {
                Key = key,
            }
            : message;
    }

    /// <summary>Returns the key in the <see cref="KeyFields"/> of a JSON object; null if there is none.</summary>
    public static string? Find(ReadOnlySpan<byte> json, string fields)
    {
        var names = KeyFields.Parse(fields);
        var values = new string?[names.Length];
        for (var i = 0; i < names.Length; i++)
            values[i] = FindValue(json, names[i]);
        return KeyFields.Join(values);
    }

    private static string? FindValue(ReadOnlySpan<byte> json, string field)
    {
        var reader = new Utf8JsonReader(json);
        var folded = Fold(field);
        try
        {
            reader.Read();
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                if (reader.ValueTextEquals(field) || Fold(reader.GetString()!) == folded)
                    return reader.Read() ? Read(ref reader) : null;
                reader.Skip();
            }
            return null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
