using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Recommendations;

/// <summary>Reads an ID that is a JSON string or integer.</summary>
internal sealed class ItemIdConverter : JsonConverter<string>
{
    public override string? Read(
        ref Utf8JsonReader reader,
        Type typeToConvert,
        JsonSerializerOptions options
    ) =>
        reader.TokenType is JsonTokenType.Number
            ? reader.GetInt64().ToString(CultureInfo.InvariantCulture)
            : reader.GetString();

    public override void Write(
        Utf8JsonWriter writer,
        string value,
        JsonSerializerOptions options
    ) => writer.WriteStringValue(value);
}
