using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>Reads and writes the JSON of a recommender's inputs and outputs. An ID is a string or an integer, and is compared in the form of a key.</summary>
public static class ItemLists
{
    private const int MaxQuoted = 60;

    private static readonly JsonWriterOptions Unescaped = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private delegate T ElementReader<out T>(ref Utf8JsonReader json);

    /// <summary>Reads <c>[[item, time], …]</c>. An empty text has no events.</summary>
    /// <exception cref="InvalidInputException">The JSON has another form.</exception>
    internal static List<(string Item, double Time)> ReadEvents(
        ReadOnlySpan<byte> text,
        string input
    ) =>
        ReadArray(
            text,
            input,
            "[item, time] pairs, with a string or an integer as the item and a number as the time",
            ReadEvent
        );

    /// <summary>Reads <c>[item, …]</c>. An empty text has no items.</summary>
    /// <exception cref="InvalidInputException">The JSON has another form.</exception>
    internal static List<string> ReadIds(ReadOnlySpan<byte> text, string input) =>
        ReadArray(text, input, "item IDs, each a string or an integer", ReadId);

    /// <summary>Reads the first IDs of a list that <see cref="Write"/> wrote.</summary>
    internal static List<string> ReadItems(ReadOnlySpan<byte> text, int count)
    {
        List<string> items = [];
        var json = new Utf8JsonReader(text);
        while (items.Count < count && json.Read())
        {
            if (
                json.TokenType is JsonTokenType.PropertyName
                && json.ValueTextEquals("item"u8)
                && json.Read()
            )
                items.Add(ReadId(ref json));
        }
        return items;
    }

    /// <summary>Writes <c>[{"item": …, "score": …}, …]</c>.</summary>
    /// <param name="areIntegers">Whether IDs that are integers are written as numbers.</param>
    public static byte[] Write(IEnumerable<(string Item, float Score)> items, bool areIntegers)
    {
        ArgumentNullException.ThrowIfNull(items);
        var buffer = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(buffer, Unescaped);
        json.WriteStartArray();
        foreach (var (item, score) in items)
        {
            json.WriteStartObject();
            if (
                areIntegers
                && long.TryParse(item, CultureInfo.InvariantCulture, out var number)
                && Format(number) == item
            )
                json.WriteNumber("item"u8, number);
            else
                json.WriteString("item"u8, item);
            json.WriteNumber("score"u8, score);
            json.WriteEndObject();
        }
        json.WriteEndArray();
        json.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    private static List<T> ReadArray<T>(
        ReadOnlySpan<byte> text,
        string input,
        string expected,
        ElementReader<T> read
    )
    {
        List<T> elements = [];
        if (text.IsEmpty)
            return elements;

        try
        {
            var json = new Utf8JsonReader(text);
            Require(json.Read() && json.TokenType is JsonTokenType.StartArray);
            while (json.Read() && json.TokenType is not JsonTokenType.EndArray)
                elements.Add(read(ref json));
            Require(!json.Read());
            return elements;
        }
        catch (Exception error)
            when (error is JsonException or InvalidOperationException or FormatException)
        {
            var quoted = Encoding.UTF8.GetString(text[..Math.Min(MaxQuoted, text.Length)]);
            throw new InvalidInputException(
                $"the input '{input}': expected a JSON array of {expected}, got '{quoted}{(text.Length > MaxQuoted ? "…" : "")}'.",
                error
            );
        }
    }

    private static (string, double) ReadEvent(ref Utf8JsonReader json)
    {
        Require(json.TokenType is JsonTokenType.StartArray && json.Read());
        var item = ReadId(ref json);
        json.Read();
        var time = json.TryGetInt64(out var whole) ? whole : json.GetDouble();
        Require(json.Read() && json.TokenType is JsonTokenType.EndArray);
        return (item, time);
    }

    private static string ReadId(ref Utf8JsonReader json) =>
        json.TokenType is JsonTokenType.String
            ? ValueText.ToKey(json.GetString()!)
            : Format(json.GetInt64());

    private static string Format(long id) => id.ToString(CultureInfo.InvariantCulture);

    private static void Require(bool condition)
    {
        if (!condition)
            throw new JsonException();
    }
}
