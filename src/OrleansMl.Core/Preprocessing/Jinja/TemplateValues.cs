using System.Globalization;
using System.Text.Json;
using Items = System.Collections.Generic.List<object?>;
using Mapping = System.Collections.Generic.OrderedDictionary<string, object?>;

namespace OrleansMl.Core.Preprocessing.Jinja;

/// <summary>Python's operators for a template's values: null, booleans, longs, doubles, strings, lists, mappings and functions.</summary>
internal static class TemplateValues
{
    public static object Undefined { get; } = new();

    public static object? FromJson(JsonElement json) =>
        json.ValueKind switch
        {
            JsonValueKind.Object => ToMapping(
                json.EnumerateObject().Select(member => (member.Name, FromJson(member.Value)))
            ),
            JsonValueKind.Array => json.EnumerateArray().Select(FromJson).ToList(),
            JsonValueKind.String => json.GetString(),
            JsonValueKind.Number => json.TryGetInt64(out var integer)
                ? (object)integer
                : json.GetDouble(),
            JsonValueKind.Null => null,
            _ => json.GetBoolean(),
        };

    public static Mapping ToMapping(IEnumerable<(string Key, object? Value)> entries)
    {
        Mapping mapping = [];
        foreach (var (key, value) in entries)
            mapping[key] = value;
        return mapping;
    }

    public static bool IsTrue(object? value) =>
        value != Undefined
        && value
            is not (null or false or 0L or 0.0 or "" or Items { Count: 0 } or Mapping { Count: 0 });

    /// <summary>Returns the work that one pass over a value takes.</summary>
    public static long SizeOf(object? value) =>
        value switch
        {
            string text => text.Length,
            System.Collections.ICollection items => (long)items.Count * TemplateScope.OperationCost,
            _ => 0,
        };

    public static string ToText(object? value) =>
        value switch
        {
            null => "None",
            string text => text,
            bool or long or double => Convert.ToString(value, CultureInfo.InvariantCulture)!,
            _ when value == Undefined => "",
            _ => throw new FormatException(
                "it writes a list or an object as text; each message's content must be a string"
            ),
        };

    public static Items ToItems(object? value) =>
        value switch
        {
            Items items => items,
            Mapping mapping => [.. mapping.Keys],
            string text => [.. text.EnumerateRunes().Select(rune => rune.ToString())],
            _ when value == Undefined => [],
            _ => throw new FormatException($"it iterates over {ToText(value)}"),
        };

    public static object? Item(object? value, object? key)
    {
        if (value == Undefined)
            throw new FormatException($"it reads '{ToText(key)}' of an undefined value");

        if (value is Mapping mapping)
            return mapping.GetValueOrDefault(ToText(key), Undefined);

        var items = value is Items or string && key is long ? ToItems(value) : [];
        return key is long index && index >= -items.Count && index < items.Count
            ? items[(int)(index < 0 ? index + items.Count : index)]
            : Undefined;
    }

    public static object Slice(object? value, long? start, long? stop, long step)
    {
        if (step is 0 or > int.MaxValue)
            throw new FormatException($"a slice has the step {step}");

        var (items, slice) = (ToItems(value), new Items());
        var (low, high) = step > 0 ? (0, items.Count) : (-1, items.Count - 1);
        var (from, to) = (
            Clamp(start) ?? (step > 0 ? low : high),
            Clamp(stop) ?? (step > 0 ? high : low)
        );
        for (var i = from; step > 0 ? i < to : i > to; i += step)
            slice.Add(items[(int)i]);
        return value is string ? string.Concat(slice) : slice;

        long? Clamp(long? index) =>
            index is { } at ? Math.Clamp(at < 0 ? at + items.Count : at, low, high) : null;
    }

    public static object? Apply(TemplateScope scope, string operation, object? left, object? right)
    {
        scope.Spend(SizeOf(left) + SizeOf(right));
        return (operation, left, right) switch
        {
            ("==", _, _) => AreEqual(scope, left, right),
            ("!=", _, _) => !AreEqual(scope, left, right),
            ("in", _, string text) => text.Contains((string)left!, StringComparison.Ordinal),
            ("in", _, _) => ToItems(right).Exists(item => AreEqual(scope, left, item)),
            ("~", _, _) or ("+", string, string) => ToText(left) + ToText(right),
            ("+", Items first, Items second) => first.Concat(second).ToList(),
            ("*", string text, long count) => Repeat(scope, text, count),
            ("+", long x, long y) => x + y,
            ("-", long x, long y) => x - y,
            ("*", long x, long y) => x * y,
            ("%", long x, long y) => ((x % y) + y) % y,
            ("//", long x, long y) => (x - (((x % y) + y) % y)) / y,
            ("<", long x, long y) => x < y,
            ("<=", long x, long y) => x <= y,
            (">", long x, long y) => x > y,
            (">=", long x, long y) => x >= y,
            _ => throw new FormatException(
                $"it applies '{operation}' to {Describe(left)} and {Describe(right)}"
            ),
        };
    }

    private static string Describe(object? value) =>
        value switch
        {
            null => "null",
            string => "a string",
            Items => "a list",
            Mapping => "an object",
            _ => value == Undefined ? "an undefined value" : "a number",
        };

    private static string Repeat(TemplateScope scope, string text, long count)
    {
        var times = int.CreateSaturating(Math.Max(0, count));
        scope.Spend((text.Length + 1L) * times);
        return string.Concat(Enumerable.Repeat(text, times));
    }

    private static bool AreEqual(TemplateScope scope, object? left, object? right)
    {
        scope.Spend(Math.Min(SizeOf(left), SizeOf(right)));
        return (left, right) switch
        {
            (Items first, Items second) => first.Count == second.Count
                && first.Zip(second).All(pair => AreEqual(scope, pair.First, pair.Second)),
            (Mapping first, Mapping second) => first.Count == second.Count
                && first.All(entry => AreEqual(scope, entry.Value, Item(second, entry.Key))),
            (bool flag, long number) => number == (flag ? 1 : 0),
            (long number, bool flag) => number == (flag ? 1 : 0),
            _ => Equals(left, right),
        };
    }
}
