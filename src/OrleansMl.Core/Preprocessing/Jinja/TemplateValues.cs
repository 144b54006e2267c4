using System.Globalization;
using System.Text;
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

    /// <summary>Casts a value that must not be <c>none</c>.</summary>
    /// <exception cref="InvalidCastException">The value is of another type.</exception>
    public static T Require<T>(object? value) =>
        value is T typed
            ? typed
            : throw new InvalidCastException($"Expected {typeof(T).Name}, got {Describe(value)}.");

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

    /// <summary>Converts a value to a mapping's key, and counts the work of hashing it.</summary>
    public static string ToKey(TemplateScope scope, object? value)
    {
        scope.Spend(SizeOf(value));
        return ToText(value);
    }

    public static Items ToItems(TemplateScope scope, object? value)
    {
        if (value is Items items)
            return items;

        scope.SpendOnItems(LengthOf(scope, value));
        return value switch
        {
            Mapping mapping => [.. mapping.Keys],
            string text => [.. text.EnumerateRunes().Select(rune => rune.ToString())],
            _ => [],
        };
    }

    public static int LengthOf(TemplateScope scope, object? value)
    {
        scope.Spend(value is string ? SizeOf(value) : 0);
        return value switch
        {
            System.Collections.ICollection items => items.Count,
            string text => HasSurrogates(text) ? text.EnumerateRunes().Count() : text.Length,
            _ when value == Undefined => 0,
            _ => throw new FormatException($"it iterates over {ToText(value)}"),
        };
    }

    public static object? Item(TemplateScope scope, object? value, object? key)
    {
        if (value == Undefined)
            throw new FormatException($"it reads '{ToText(key)}' of an undefined value");

        if (value is Mapping mapping)
            return mapping.GetValueOrDefault(ToKey(scope, key), Undefined);
        if (value is not (Items or string) || key is not long index)
            return Undefined;

        var length = LengthOf(scope, value);
        if (index < -length || index >= length)
            return Undefined;

        var position = (int)(index < 0 ? index + length : index);
        return value is string text
            ? text.EnumerateRunes().ElementAt(position).ToString()
            : ((Items)value)[position];
    }

    public static object Slice(
        TemplateScope scope,
        object? value,
        long? start,
        long? stop,
        long step
    )
    {
        if (step is 0 or > int.MaxValue)
            throw new FormatException($"a slice has the step {step}");

        scope.Spend(SizeOf(value));
        if (value is not string text)
            return Pick(ToItems(scope, value), start, stop, step).ToList();

        scope.Spend((long)text.Length * sizeof(int));
        var slice = new StringBuilder();
        foreach (var rune in Pick(text.EnumerateRunes().ToList(), start, stop, step))
            slice.Append(CultureInfo.InvariantCulture, $"{rune}");
        return slice.ToString();
    }

    private static bool HasSurrogates(string text) =>
        text.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF');

    private static IEnumerable<T> Pick<T>(List<T> items, long? start, long? stop, long step)
    {
        var low = step > 0 ? 0 : -1;
        var high = items.Count + low;
        var from = Clamp(start) ?? (step > 0 ? low : high);
        var to = Clamp(stop) ?? (step > 0 ? high : low);
        for (var i = from; step > 0 ? i < to : i > to; i += step)
            yield return items[(int)i];

        long? Clamp(long? index) =>
            index is { } at ? Math.Clamp(at < 0 ? at + items.Count : at, low, high) : null;
    }

    public static object? Apply(TemplateScope scope, string operation, object? left, object? right)
    {
        scope.Spend(SizeOf(left) + SizeOf(right));
        if ((operation, left, right) is ("in", string pattern, string searched))
            scope.SpendOnSearch(searched, pattern);

        return (operation, left, right) switch
        {
            ("==", _, _) => AreEqual(scope, left, right),
            ("!=", _, _) => !AreEqual(scope, left, right),
            ("in", string part, string text) => text.Contains(part, StringComparison.Ordinal),
            ("in", _, not string) => ToItems(scope, right)
                .Exists(item => AreEqual(scope, left, item)),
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
                && scope.Nest(_ =>
                    first.Zip(second).All(pair => AreEqual(scope, pair.First, pair.Second))
                ),
            (Mapping first, Mapping second) => first.Count == second.Count
                && scope.Nest(_ =>
                    first.All(entry => AreEqual(scope, entry.Value, Item(scope, second, entry.Key)))
                ),
            (bool flag, long number) => number == (flag ? 1 : 0),
            (long number, bool flag) => number == (flag ? 1 : 0),
            _ => Equals(left, right),
        };
    }
}
