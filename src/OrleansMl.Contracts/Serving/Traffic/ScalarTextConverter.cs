using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>Reads a JSON string, number or boolean as the text that a table's cell would have.</summary>
internal sealed class ScalarTextConverter : JsonConverter<string>
{
    public override string? Read(
        ref Utf8JsonReader reader,
        Type typeToConvert,
        JsonSerializerOptions options
    ) =>
        reader.TokenType switch
        {
            JsonTokenType.True => "true",
            JsonTokenType.False => "false",
            JsonTokenType.Number => ReadNumber(ref reader),
            _ => reader.GetString(),
        };

    public override void Write(
        Utf8JsonWriter writer,
        string value,
        JsonSerializerOptions options
    ) => writer.WriteStringValue(value);

    // A double would lose the last digits of a long key.
    private static string ReadNumber(ref Utf8JsonReader reader)
    {
        var text = Encoding.UTF8.GetString(
            reader.HasValueSequence ? reader.ValueSequence.ToArray() : reader.ValueSpan
        );
        return text.AsSpan().ContainsAny('e', 'E') && reader.TryGetDecimal(out var number)
            ? number.ToString(CultureInfo.InvariantCulture)
            : text;
    }
}
