using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using OrleansMl.Contracts;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Operations;

/// <summary>Reads user-written JSON in the contracts' format. Rejects unknown keys, so that a typo cannot silently select a default.</summary>
public static class DocumentJson
{
    private const int MaxShown = 60;

    private static readonly JsonSerializerOptions Strict = Create();

    /// <summary>Reads a document.</summary>
    /// <returns>Null if the JSON is <c>null</c>.</returns>
    /// <exception cref="JsonException">The document is invalid. For an unknown key, the message suggests the nearest known one.</exception>
    public static T? Read<T>(ReadOnlySpan<byte> utf8)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(utf8, Strict);
        }
        catch (JsonException error) when (UnknownKey<T>(utf8) is { } unknown)
        {
            throw new JsonException(unknown, error);
        }
    }

    public static T? Read<T>(string text) => Read<T>(Encoding.UTF8.GetBytes(text));

    // Runs only after deserialization has failed.
    private static string? UnknownKey<T>(ReadOnlySpan<byte> utf8)
    {
        try
        {
            var reader = new Utf8JsonReader(utf8);
            using var document = JsonDocument.ParseValue(ref reader);
            return UnknownKey(document.RootElement, Strict.GetTypeInfo<T>(), "");
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static string? UnknownKey(JsonElement value, JsonTypeInfo type, string path) =>
        (type.Kind, value.ValueKind) switch
        {
            (JsonTypeInfoKind.Object, JsonValueKind.Object) => value
                .EnumerateObject()
                .Select(member => UnknownKey(member, type, path))
                .FirstOrDefault(found => found is not null),
            (JsonTypeInfoKind.Dictionary, JsonValueKind.Object) => value
                .EnumerateObject()
                .Select(member => UnknownKey(member.Value, Element(type), Join(path, member.Name)))
                .FirstOrDefault(found => found is not null),
            (JsonTypeInfoKind.Enumerable, JsonValueKind.Array) => value
                .EnumerateArray()
                .Select((item, i) => UnknownKey(item, Element(type), $"{path}[{i}]"))
                .FirstOrDefault(found => found is not null),
            (JsonTypeInfoKind.None, JsonValueKind.String) => UnknownChoice(value, type, path),
            _ => null,
        };

    // The serializer's own message names a .NET type instead of the valid values.
    private static string? UnknownChoice(JsonElement value, JsonTypeInfo type, string path)
    {
        var choices = Nullable.GetUnderlyingType(type.Type) ?? type.Type;
        if (!choices.IsEnum)
            return null;

        try
        {
            _ = value.Deserialize(type);
            return null;
        }
        catch (JsonException)
        {
            var names = Enum.GetValues(choices)
                .Cast<object>()
                .Select(choice => JsonSerializer.Serialize(choice, choices, Strict).Trim('"'))
                .Distinct();
            var text = value.GetRawText().Trim('"');
            var shown = text.Length <= MaxShown ? text : $"{text.AsSpan(0, MaxShown)}…";
            return $"{(path.Length == 0 ? "" : $"{path}: ")}expected one of {string.Join(", ", names)}, got '{shown}'.";
        }
    }

    private static string? UnknownKey(JsonProperty member, JsonTypeInfo type, string path)
    {
        var known = type.Properties.FirstOrDefault(property =>
            property.Name.Equals(member.Name, StringComparison.OrdinalIgnoreCase)
        );
        if (known is not null)
            return UnknownKey(
                member.Value,
                Strict.GetTypeInfo(known.PropertyType),
                Join(path, member.Name)
            );
        var names = type.Properties.Where(IsTaken).Select(property => property.Name);
        var name =
            member.Name.Length <= MaxShown ? member.Name : $"{member.Name.AsSpan(0, MaxShown)}…";
        return $"{(path.Length == 0 ? "" : $"{path}: ")}unknown key '{name}'{NearestName.Hint(member.Name, [.. names])}";
    }

    private static bool IsTaken(JsonPropertyInfo property) =>
        property.Set is not null || property.AssociatedParameter is not null;

    private static JsonTypeInfo Element(JsonTypeInfo type) => Strict.GetTypeInfo(type.ElementType!);

    private static string Join(string path, string name) =>
        path.Length == 0 ? name : $"{path}.{name}";

    private static JsonSerializerOptions Create()
    {
        var options = new JsonSerializerOptions(ContractsJson.Options)
        {
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        };
        options.TypeInfoResolver = (
            options.TypeInfoResolver ?? new DefaultJsonTypeInfoResolver()
        ).WithAddedModifier(FieldListConverter.Apply);
        options.MakeReadOnly();
        return options;
    }
}
