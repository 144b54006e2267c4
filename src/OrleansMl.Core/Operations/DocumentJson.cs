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
    private const string NotConverted = "The JSON value could not be converted to ";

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
        catch (JsonException error) when (FindProblem<T>(utf8, error) is { } problem)
        {
            throw new JsonException(problem, error);
        }
    }

    public static T? Read<T>(string text) => Read<T>(Encoding.UTF8.GetBytes(text));

    // Runs only after deserialization has failed.
    private static string? FindProblem<T>(ReadOnlySpan<byte> utf8, JsonException error)
    {
        // The serializer's own message about a value names a .NET type. Those of our converters are better than any from here.
        var mismatch = error.Message.StartsWith(NotConverted, StringComparison.Ordinal)
            ? error.Path?.TrimStart('$').TrimStart('.')
            : null;
        try
        {
            var reader = new Utf8JsonReader(utf8);
            using var document = JsonDocument.ParseValue(ref reader);
            return FindProblem(document.RootElement, Strict.GetTypeInfo<T>(), "", mismatch);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <param name="mismatch">The path of the value that does not fit its type, if any.</param>
    private static string? FindProblem(
        JsonElement value,
        JsonTypeInfo type,
        string path,
        string? mismatch
    ) =>
        (type.Kind, value.ValueKind) switch
        {
            (JsonTypeInfoKind.Object, JsonValueKind.Object) => value
                .EnumerateObject()
                .Select(member => FindProblem(member, type, path, mismatch))
                .FirstOrDefault(found => found is not null),
            (JsonTypeInfoKind.Dictionary, JsonValueKind.Object) => value
                .EnumerateObject()
                .Select(member =>
                    FindProblem(member.Value, Element(type), Join(path, member.Name), mismatch)
                )
                .FirstOrDefault(found => found is not null),
            (JsonTypeInfoKind.Enumerable, JsonValueKind.Array) => value
                .EnumerateArray()
                .Select((item, i) => FindProblem(item, Element(type), $"{path}[{i}]", mismatch))
                .FirstOrDefault(found => found is not null),
            // A string fails as a string only if it is invalid Unicode, which the original error says.
            (_, JsonValueKind.String) when type.Type == typeof(string) => null,
            _ when path == mismatch =>
                $"{Prefix(path)}expected {Describe(type)}, got {Describe(value)}.",
            _ => null,
        };

    private static string? FindProblem(
        JsonProperty member,
        JsonTypeInfo type,
        string path,
        string? mismatch
    )
    {
        var known = type.Properties.FirstOrDefault(property =>
            property.Name.Equals(member.Name, StringComparison.OrdinalIgnoreCase)
        );
        if (known is not null)
            return FindProblem(
                member.Value,
                Strict.GetTypeInfo(known.PropertyType),
                Join(path, member.Name),
                mismatch
            );
        var names = type.Properties.Where(IsTaken).Select(property => property.Name);
        return $"{Prefix(path)}unknown key '{Shorten(member.Name)}'{NearestName.Hint(member.Name, [.. names])}";
    }

    private static string Describe(JsonTypeInfo info)
    {
        var type = Nullable.GetUnderlyingType(info.Type) ?? info.Type;
        if (type.IsEnum)
        {
            var names = Enum.GetValues(type)
                .Cast<object>()
                .Select(choice => JsonSerializer.Serialize(choice, type, Strict).Trim('"'))
                .Distinct();
            return $"one of {string.Join(", ", names)}";
        }

        return Type.GetTypeCode(type) switch
        {
            TypeCode.Boolean => "true or false without quotes",
            >= TypeCode.SByte and <= TypeCode.UInt64 =>
                "an integer without quotes, within the field's range",
            >= TypeCode.Single and <= TypeCode.Decimal => "a number without quotes",
            _ when type == typeof(DateTime) || type == typeof(DateTimeOffset) =>
                "a timestamp such as 2027-03-01T00:00:00Z",
            _ when type == typeof(TimeSpan) => "a duration such as 01:30:00",
            _ => info.Kind switch
            {
                JsonTypeInfoKind.None => "a string in the field's format",
                JsonTypeInfoKind.Enumerable => "an array",
                _ => "an object",
            },
        };
    }

    private static string Describe(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Object => "an object",
            JsonValueKind.Array => "an array",
            JsonValueKind.String => $"'{Shorten(value.GetRawText().Trim('"'))}'",
            _ => Shorten(value.GetRawText()),
        };

    private static string Shorten(string text) =>
        text.Length <= MaxShown ? text : $"{text.AsSpan(0, MaxShown)}…";

    private static string Prefix(string path) => path.Length == 0 ? "" : $"{path}: ";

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
