using System.Collections;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Updates.Values;

namespace OrleansMl.Devices.Inputs;

/// <summary>Reads the .NET values that an app may put into an example.</summary>
internal static class RawValue
{
    private const int MaxRank = 8;
    private const int MaxQuoted = 60;

    public static object? Unwrap(object? value) =>
        value switch
        {
            JsonElement json => Example.FromJson(json),
            ReadOnlyMemory<float> vector => vector.ToArray(),
            Memory<float> vector => vector.ToArray(),
            _ => value,
        };

    /// <summary>Returns a scalar's or nested collection's elements in row-major order, and its shape.</summary>
    public static (IList Items, long[] Shape) Flatten(object? value)
    {
        if (value is DecodedImage image)
            return (image.Pixels.ToArray(), [image.Height, image.Width, image.Channels]);
        if (value is float[] or byte[])
            return ((IList)value, [((IList)value).Count]);

        List<object?> items = [];
        return (items, Append(value, items, 0));
    }

    /// <summary>Returns a number or a boolean as a number, and null for any other value.</summary>
    public static double? ToNumber(object? value) =>
        value is IConvertible number and not (Enum or char)
        && number.GetTypeCode() is >= TypeCode.Boolean and <= TypeCode.Decimal
            ? number.ToDouble(CultureInfo.InvariantCulture)
            : null;

    /// <summary>Returns a value as vocabularies and class lists spell it, or null if it cannot be a category.</summary>
    public static string? ToText(object? value) =>
        value switch
        {
            string or char or Enum => value.ToString(),
            bool flag => flag ? "true" : "false",
            IFormattable integer when ToNumber(value) is { } number && double.IsInteger(number) =>
                integer.ToString("F0", CultureInfo.InvariantCulture),
            IFormattable fraction when ToNumber(value) is { } real && double.IsFinite(real) =>
                fraction.ToString(null, CultureInfo.InvariantCulture),
            _ => ToDate(value) is { } date ? ValueText.Format(date) : null,
        };

    /// <summary>Returns the number that a string stands for in a tensor, and null if it is blank. Any other value is returned as it is.</summary>
    public static object? Parse(object? value, bool isBoolean)
    {
        if (value is not string text)
            return value;

        if (ValueText.Normalize(text).Length == 0)
            return null;

        return (object?)(isBoolean ? ValueText.ToBoolean(text) : null)
            ?? (object?)ValueText.ToInteger(text)
            ?? ValueText.ToNumber(text)
            ?? value;
    }

    /// <summary>Returns a date or an ISO 8601 string as microseconds since 1970, and null for any other value. An offset converts it to UTC.</summary>
    public static long? ToMicroseconds(object? value) =>
        (ToDate(value) - DateTime.UnixEpoch)?.Ticks / TimeSpan.TicksPerMicrosecond;

    public static InvalidInputException Mismatch(string expected, object? value) =>
        new($"expected {expected}, got {Describe(value)}.");

    private static DateTime? ToDate(object? value) =>
        value switch
        {
            DateTime date => date,
            DateTimeOffset instant => instant.UtcDateTime,
            DateOnly day => day.ToDateTime(TimeOnly.MinValue),
            string text => ValueText.ToDate(text),
            _ => null,
        };

    private static string Describe(object? value) =>
        value switch
        {
            null => "null",
            string { Length: > MaxQuoted } text => $"the string '{text[..MaxQuoted]}…'",
            string text => $"the string '{text}'",
            IConvertible scalar => scalar.ToString(CultureInfo.InvariantCulture),
            IDictionary => "an object",
            ICollection items => $"an array of length {items.Count}",
            _ => $"a value of type {value.GetType().Name}",
        };

    private static long[] Append(object? value, List<object?> items, int depth)
    {
        if (value is string or IDictionary || value is not IEnumerable children || depth == MaxRank)
        {
            items.Add(value);
            return [];
        }

        long[]? inner = null;
        var count = 0;
        foreach (var child in children)
        {
            var shape = Append(Unwrap(child), items, depth + 1);
            if (inner is not null && !shape.SequenceEqual(inner))
                throw new InvalidInputException(
                    $"expected nested arrays of equal shape, got [{string.Join(", ", inner)}] and [{string.Join(", ", shape)}]."
                );
            inner = shape;
            count++;
        }

        return value is Array { Rank: > 1 } grid
            ? [.. Enumerable.Range(0, grid.Rank).Select(grid.GetLongLength), .. inner ?? []]
            : [count, .. inner ?? []];
    }
}
