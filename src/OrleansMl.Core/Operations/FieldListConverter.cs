using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using OrleansMl.Contracts.Serving.Learners;

namespace OrleansMl.Core.Operations;

/// <summary>Reads a list of fields as the string <c>[a, b]</c>, because <see cref="LearnerSource.PerKey"/> is a string in the API.</summary>
internal sealed class FieldListConverter : JsonConverter<string>
{
    public static void Apply(JsonTypeInfo type)
    {
        if (type.Type == typeof(LearnerSource))
            type.Properties.Single(property => property.Name == "per_key").CustomConverter =
                new FieldListConverter();
    }

    public override string? Read(
        ref Utf8JsonReader reader,
        Type typeToConvert,
        JsonSerializerOptions options
    )
    {
        if (reader.TokenType == JsonTokenType.String)
            return reader.GetString();

        var list = JsonElement.ParseValue(ref reader);
        if (
            list.ValueKind != JsonValueKind.Array
            || list.GetArrayLength() == 0
            || !list.EnumerateArray().All(IsName)
        )
            throw new JsonException(
                $"online.per_key: expected a string, or a list of strings without commas, got {list.GetRawText()}."
            );
        return list.GetArrayLength() == 1
            ? list[0].GetString()
            : $"[{string.Join(", ", list.EnumerateArray())}]";
    }

    public override void Write(
        Utf8JsonWriter writer,
        string value,
        JsonSerializerOptions options
    ) => writer.WriteStringValue(value);

    private static bool IsName(JsonElement item) =>
        item.ValueKind == JsonValueKind.String
        && !item.GetString()!.Contains(',', StringComparison.Ordinal);
}
