using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Search;
using OrleansMl.Gateway;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Mlflow.Protocol;

/// <summary>
/// The fields of a request, or of an object in it, read by the rules of Protocol Buffers' JSON: numbers may be quoted, null is
/// absent, and unknown fields are ignored, since a newer client may send them. A value of the wrong type is a 400.
/// </summary>
internal readonly struct MlflowFields(
    JsonElement json,
    string list = "",
    int index = -1,
    bool isQuery = false
)
{
    private const int MaxQuotedLength = 200;

    /// <summary>Reads the query string of a request without a body, or else its JSON body.</summary>
    public static async ValueTask<MlflowFields> ReadAsync(HttpContext context)
    {
        var request = context.Request;
        if (!HttpMethods.IsGet(request.Method) || !request.QueryString.HasValue)
        {
            using var body = await RequestBodies.ReadAsync(
                context,
                context.Options.MaxBodyBytes,
                nameof(GatewayOptions.MaxBodyBytes)
            );
            if (!body.Span.IsEmpty)
                return FromBody(request, body.Span);
        }

        var query = request.Query.ToDictionary(
            pair => pair.Key,
            pair => pair.Value.Count == 1 ? (object?)pair.Value[0] : pair.Value.ToArray()
        );
        return new(JsonSerializer.SerializeToElement(query), isQuery: true);
    }

    /// <summary>The fields as they were sent.</summary>
    public JsonElement Json => json;

    public bool Has(string name) => Find(name) is not null;

    /// <summary>Returns a string that must be present and not empty.</summary>
    public string Text(string name) =>
        OptionalText(name) is { Length: > 0 } text ? text : throw Missing(name);

    public string? OptionalText(string name) =>
        Find(name) is { } value ? ToText(name, value) : null;

    /// <summary>Returns an optional string; null also if it is empty.</summary>
    public string? NonEmptyText(string name) =>
        OptionalText(name) is { Length: > 0 } text ? text : null;

    public long Integer(string name) => OptionalInteger(name) ?? throw Missing(name);

    public long? OptionalInteger(string name) =>
        Find(name) switch
        {
            null => null,
            { ValueKind: JsonValueKind.Number } value when value.TryGetInt64(out var number) =>
                number,
            { ValueKind: JsonValueKind.Number } value
                when value.TryGetDouble(out var real)
                    && double.IsInteger(real)
                    && Math.Abs(real) < 1L << 53 => (long)real,
            { ValueKind: JsonValueKind.String } value
                when long.TryParse(
                    value.GetString(),
                    NumberStyles.AllowLeadingSign,
                    CultureInfo.InvariantCulture,
                    out var number
                ) => number,
            { } value => throw Invalid(name, value, "a 64-bit integer"),
        };

    /// <summary>Returns a number, which may be <c>"NaN"</c>, <c>"Infinity"</c> or <c>"-Infinity"</c>.</summary>
    public double Number(string name) =>
        Find(name) switch
        {
            null => throw Missing(name),
            { ValueKind: JsonValueKind.Number } value
                when value.TryGetDouble(out var number) && double.IsFinite(number) => number,
            { ValueKind: JsonValueKind.String } value
                when double.TryParse(
                    value.GetString(),
                    NumberStyles.Float,
                    CultureInfo.InvariantCulture,
                    out var number
                ) => number,
            { } value => throw Invalid(
                name,
                value,
                "a number, \"NaN\", \"Infinity\" or \"-Infinity\""
            ),
        };

    public bool? OptionalBoolean(string name) =>
        Find(name) switch
        {
            null => null,
            { ValueKind: JsonValueKind.True or JsonValueKind.False } value => value.GetBoolean(),
            { ValueKind: JsonValueKind.String } value
                when isQuery && bool.TryParse(value.GetString(), out var flag) => flag,
            { } value => throw Invalid(name, value, "true or false"),
        };

    /// <summary>Returns an enum's member, given by its number or by its name in UPPER_SNAKE_CASE.</summary>
    public T? OptionalEnum<T>(string name)
        where T : struct, Enum
    {
        if (Find(name) is not { } value)
            return null;

        var text = value.ToString();
        var members = Enum.GetValues<T>();
        foreach (var member in members)
        {
            if (text == NameOf(member) || text == member.ToString("D"))
                return member;
        }
        throw Invalid(name, value, $"one of {string.Join(", ", members.Select(NameOf))}");

        static string NameOf(T member) =>
            JsonNamingPolicy.SnakeCaseUpper.ConvertName(member.ToString());
    }

    /// <summary>Returns a list of strings; empty if the field is absent.</summary>
    public IReadOnlyList<string> Texts(string name)
    {
        var fields = this;
        return [.. Items(name).Select(item => fields.ToText(name, item))];
    }

    public MlflowFields Child(string name) =>
        Find(name) switch
        {
            null => throw Missing(name),
            { ValueKind: JsonValueKind.Object } value => new(value, PathOf(name)),
            { } value => throw Invalid(name, value, "an object"),
        };

    /// <summary>Returns a list of objects; empty if the field is absent.</summary>
    public IReadOnlyList<MlflowFields> Children(string name)
    {
        List<MlflowFields> children = [];
        var path = PathOf(name);
        foreach (var item in Items(name))
            children.Add(
                item.ValueKind == JsonValueKind.Object
                    ? new(item, path, children.Count)
                    : throw Invalid(name, item, "a list of objects")
            );
        return children;
    }

    /// <summary>Returns a list of <c>{"key", "value"}</c> objects, such as tags.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Pairs(string name) =>
        [.. Children(name).Select(child => child.Pair())];

    /// <summary>Returns this object's <c>key</c> and <c>value</c>.</summary>
    public KeyValuePair<string, string> Pair() => new(Text("key"), OptionalText("value") ?? "");

    /// <summary>Returns the offset of <c>page_token</c>.</summary>
    public int Offset() => PageToken.Parse(OptionalText("page_token"));

    /// <summary>Returns <c>max_results</c>.</summary>
    public int MaxResults(int fallback, int limit) =>
        OptionalInteger("max_results") switch
        {
            null => fallback,
            < 1 and var count => throw TrackingRules.Invalid(
                "max_results",
                $"{count}",
                "It must be a positive integer."
            ),
            { } count when count > limit => throw TrackingRules.Invalid(
                "max_results",
                $"{count}",
                $"It must be at most {limit}. Use page_token for more results."
            ),
            { } count => (int)count,
        };

    public InvalidInputException Missing(string name) =>
        new($"Missing value for required parameter '{PathOf(name)}'.");

    private static MlflowFields FromBody(HttpRequest request, ReadOnlySpan<byte> body)
    {
        if (
            !string.IsNullOrEmpty(request.ContentType) && !RequestBodies.IsJson(request.ContentType)
        )
            throw new InvalidInputException(
                $"Bad Request. Content-Type must be one of ['application/json'], got '{request.ContentType}'."
            );

        var root = JsonElement.Parse(body);

        // Old clients encode the body twice.
        if (root.ValueKind == JsonValueKind.String)
            root = JsonElement.Parse(root.GetString()!);
        return root.ValueKind == JsonValueKind.Object
            ? new(root)
            : throw new InvalidInputException("The request body must be a JSON object.");
    }

    private JsonElement? Find(string name)
    {
        var isFound =
            json.TryGetProperty(name, out var value)
            || (
                list.Length == 0
                && name.Contains('_', StringComparison.Ordinal)
                && json.TryGetProperty(CamelCase(name), out value)
            );
        return isFound && value.ValueKind != JsonValueKind.Null ? value : null;
    }

    private static string CamelCase(string name) =>
        string.Concat(
            name.Split('_')
                .Select(
                    (word, position) =>
                        position == 0 ? word : char.ToUpperInvariant(word[0]) + word[1..]
                )
        );

    private JsonElement[] Items(string name) =>
        Find(name) switch
        {
            null => [],
            { ValueKind: JsonValueKind.Array } value => [.. value.EnumerateArray()],
            { } value when isQuery => [value],
            { } value => throw Invalid(name, value, "a list"),
        };

    private string ToText(string name, JsonElement value)
    {
        var text =
            value.ValueKind == JsonValueKind.String
                ? value.GetString()!
                : throw Invalid(name, value, "a string");
        return text.Contains('\0', StringComparison.Ordinal)
            ? throw Invalid(name, value, "a string without the character U+0000")
            : text;
    }

    private string PathOf(string name) =>
        (list, index) switch
        {
            ("", _) => name,
            (_, < 0) => $"{list}.{name}",
            _ => $"{list}[{index}].{name}",
        };

    private InvalidInputException Invalid(string name, JsonElement value, string expected)
    {
        var text = value.GetRawText();
        return TrackingRules.Invalid(
            PathOf(name),
            text.Length > MaxQuotedLength ? $"{text[..MaxQuotedLength]}…" : text,
            $"expected {expected}."
        );
    }
}
