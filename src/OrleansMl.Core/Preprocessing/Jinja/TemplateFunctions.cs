using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using static OrleansMl.Core.Preprocessing.Jinja.TemplateValues;
using Items = System.Collections.Generic.List<object?>;
using Mapping = System.Collections.Generic.OrderedDictionary<string, object?>;

namespace OrleansMl.Core.Preprocessing.Jinja;

/// <summary>The filters, tests and methods that chat templates use. Any other is an error when it is reached.</summary>
internal static class TemplateFunctions
{
    /// <summary>The length of a character as a JSON escape.</summary>
    private const int EscapeLength = 6;

    private static readonly JsonSerializerOptions Unescaped = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static object? Filter(
        TemplateScope scope,
        string name,
        object? value,
        TemplateArguments arguments
    )
    {
        scope.Spend(name is "length" or "count" && value is Items ? 0 : SizeOf(value));
        return name switch
        {
            "default" or "d" => value == Undefined
            || (IsTrue(arguments.Get(1, "boolean")) && !IsTrue(value))
                ? arguments.Get(0, "default_value", "")
                : value,
            "length" or "count" => (long)LengthOf(scope, value),
            "trim" => Call(scope, "strip", ToText(value), arguments),
            "upper" or "lower" or "capitalize" or "title" or "replace" => Call(
                scope,
                name,
                ToText(value),
                arguments
            ),
            "string" or "safe" => ToText(value),
            "int" => value as long?
                ?? (
                    long.TryParse(ToText(value), CultureInfo.InvariantCulture, out var integer)
                        ? integer
                        : 0
                ),
            "list" => ToItems(scope, value),
            "items" => value == Undefined ? [] : (Items)Call(scope, name, value, arguments)!,
            "first" => Item(scope, value as string ?? (object)ToItems(scope, value), 0L),
            "last" => Item(scope, value as string ?? (object)ToItems(scope, value), -1L),
            "reverse" => Slice(scope, value, null, null, -1),
            "join" => Join(scope, ToText(arguments.Get(0, "d", "")), ToItems(scope, value)),
            "select" or "reject" => ToItems(scope, value)
                .FindAll(item => Passes(item, skip: 0) == (name is "select")),
            "selectattr" or "rejectattr" => ToItems(scope, value)
                .FindAll(item =>
                    Passes(Item(scope, item, arguments.Get(0)), skip: 1) == (name is "selectattr")
                ),
            "map" => ToItems(scope, value)
                .ConvertAll(item =>
                    arguments.Named.TryGetValue("attribute", out var key)
                        ? Item(scope, item, key)
                        : scope.Nest(_ => Filter(scope, ToText(arguments.Get(0)), item, Rest(1)))
                ),
            "tojson" when arguments.Get(1, "indent") is null => ToJson(scope, value),
            _ => throw new FormatException($"it uses the filter '{name}', which is not supported"),
        };

        bool Passes(object? item, int skip) =>
            arguments.Get(skip) is string test
                ? Test(scope, test, item, Rest(skip + 1))
                : IsTrue(item);

        TemplateArguments Rest(int skip)
        {
            scope.SpendOnItems(arguments.Positional.Count);
            return TemplateArguments.Of(arguments.Positional.Skip(skip));
        }
    }

    public static bool Test(
        TemplateScope scope,
        string name,
        object? value,
        TemplateArguments arguments
    ) =>
        name switch
        {
            "defined" => value != Undefined,
            "undefined" => value == Undefined,
            "none" => value is null,
            "true" => value is true,
            "false" => value is false,
            "boolean" => value is bool,
            "string" => value is string,
            "integer" => value is long,
            "number" => value is long or double or bool,
            "mapping" => value is Mapping,
            "iterable" or "sequence" => value is Items or Mapping or string || value == Undefined,
            "odd" or "even" => long.IsOddInteger(Require<long>(value)) == (name is "odd"),
            "equalto" or "eq" or "==" or "sameas" => Apply(scope, "==", value, arguments.Get(0))
                is true,
            "ne" or "!=" => Apply(scope, "!=", value, arguments.Get(0)) is true,
            "in" => Apply(scope, name, value, arguments.Get(0)) is true,
            _ => throw new FormatException($"it uses the test '{name}', which is not supported"),
        };

    public static object? Call(
        TemplateScope scope,
        string name,
        object? value,
        TemplateArguments arguments
    )
    {
        var first = arguments.Get(0);
        var count = arguments.Positional.Count;
        scope.Spend(SizeOf(value) + SizeOf(first));
        if (value is string subject)
            SpendOnMethod(scope, name, subject, first as string);

        var letters = (first as string)?.ToCharArray();
        return (name, value) switch
        {
            ("get", Mapping mapping) => mapping.GetValueOrDefault(ToText(first), arguments.Get(1)),
            ("keys", Mapping) => ToItems(scope, value),
            ("values", Mapping mapping) => mapping.Values.ToList(),
            ("items", Mapping mapping) => mapping
                .Select(object? (entry) => new Items { entry.Key, entry.Value })
                .ToList(),
            ("strip", string text) => text.Trim(letters),
            ("lstrip", string text) => text.TrimStart(letters),
            ("rstrip", string text) => text.TrimEnd(letters),
            ("upper", string text) => text.ToUpperInvariant(),
            ("lower", string text) => text.ToLowerInvariant(),
            ("capitalize", string text) => Capitalize(text),
            ("title", string text) => string.Join(' ', text.Split(' ').Select(Capitalize)),
            ("startswith", string text) when first is string start => text.StartsWith(
                start,
                StringComparison.Ordinal
            ),
            ("endswith", string text) when first is string end => text.EndsWith(
                end,
                StringComparison.Ordinal
            ),
            ("split", string text) when count == 0 => text.Split(
                    letters,
                    StringSplitOptions.RemoveEmptyEntries
                )
                .ToList<object?>(),
            ("split", string text) => text.Split(
                    (string)first!,
                    arguments.Get(1, "maxsplit") is long most and >= 0 and < int.MaxValue
                        ? (int)most + 1
                        : int.MaxValue
                )
                .ToList<object?>(),
            ("replace", string text) when count == 2 => Join(
                scope,
                ToText(arguments.Get(1)),
                [.. text.Split((string)first!)]
            ),
            ("join", string text) => Join(scope, text, ToItems(scope, first)),
            _ => throw new FormatException(
                $"it calls the method '{name}', which is not supported for this value"
            ),
        };
    }

    private static void SpendOnMethod(
        TemplateScope scope,
        string name,
        string text,
        string? pattern
    )
    {
        if (pattern is not null && name is "strip" or "lstrip" or "rstrip" or "split" or "replace")
            scope.SpendOnSearch(text, pattern);
        if (name is "split" or "replace" or "title")
            scope.SpendOnItems(
                pattern is null || name is "title"
                    ? text.Count(char.IsWhiteSpace)
                    : text.AsSpan().Count(pattern)
            );
    }

    private static string Capitalize(string text) =>
        text.Length == 0 ? text : char.ToUpperInvariant(text[0]) + text[1..].ToLowerInvariant();

    private static string Join(TemplateScope scope, string separator, Items items)
    {
        scope.Spend(
            items.Sum(item => TemplateScope.OperationCost + separator.Length + SizeOf(item))
        );
        return string.Join(separator, items.Select(ToText));
    }

    // Python's json.dumps puts a space after each separator.
    private static string ToJson(TemplateScope scope, object? value) =>
        scope.Nest(_ => WriteJson(scope, value));

    private static string WriteJson(TemplateScope scope, object? value)
    {
        scope.Spend(EscapeLength * SizeOf(value));
        return value switch
        {
            Items items => $"[{Join(scope, ", ", [.. items.Select(item => ToJson(scope, item))])}]",
            Mapping mapping =>
                $"{{{Join(scope, ", ", [.. mapping.Select(entry => $"{ToJson(scope, entry.Key)}: {ToJson(scope, entry.Value)}")])}}}",
            double number when !double.IsFinite(number) => ToText(number),
            null or string or bool or long or double => JsonSerializer.Serialize(value, Unescaped),
            _ => throw new FormatException("it writes an undefined value as JSON"),
        };
    }
}
