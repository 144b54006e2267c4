using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;

namespace OrleansMl.Client.Rows;

/// <summary>Converts a member's value to the form that its column has in a dataset.</summary>
internal static class Cells
{
    private const int MaxEnumNames = 10_000;
    private const int MaxFloatLength = 32;

    private static readonly ConcurrentDictionary<Enum, string> EnumNames = new();

    public static string ToText(object value) =>
        value switch
        {
            string text => text,
            bool flag => flag ? "true" : "false",
            Enum named => NameOf(named),
            DateTime or DateTimeOffset or DateOnly => JsonSerializer
                .SerializeToElement(value, RowType.Json)
                .GetString()!,
            _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
        };

    /// <summary>A float becomes the number that it prints as, which is the number that an import stores.</summary>
    public static double ToNumber(object value) =>
        value switch
        {
            double number => number,
            TimeSpan duration => duration.TotalSeconds,
            TimeOnly time => time.ToTimeSpan().TotalSeconds,
            float or Half => AsPrinted((ISpanFormattable)value),
            _ => Convert.ToDouble(value, CultureInfo.InvariantCulture),
        };

    public static bool IsNaN(object value) =>
        value is float.NaN or double.NaN || (value is Half half && Half.IsNaN(half));

    /// <summary>Spells a category or class, so that the numbers 3, 3f and 3.0m are the same one.</summary>
    public static string ToCategory(object value) =>
        value is decimal number
            ? number.ToString("G29", CultureInfo.InvariantCulture)
            : ToText(value);

    /// <summary>Returns the elements of an array, a memory or ML.NET's <c>VBuffer</c>.</summary>
    public static double[] ToVector(object value) =>
        value switch
        {
            double[] numbers => numbers,
            float[] numbers => Array.ConvertAll(numbers, number => (double)number),
            ReadOnlyMemory<float> numbers => ToVector(numbers.ToArray()),
            IEnumerable numbers => [.. numbers.Cast<object>().Select(ToNumber)],
            _ => ToVector(value.GetType().GetMethod("DenseValues")!.Invoke(value, null)!),
        };

    /// <summary>Converts seconds to a <see cref="TimeSpan"/> or a <see cref="TimeOnly"/>.</summary>
    /// <exception cref="OverflowException">The type cannot hold them.</exception>
    public static object ToTime(double seconds, Type type) =>
        type == typeof(TimeSpan) ? TimeSpan.FromSeconds(seconds)
        : seconds is >= 0 and < TimeSpan.SecondsPerDay
            ? (object)TimeOnly.FromTimeSpan(TimeSpan.FromSeconds(seconds))
        : throw new OverflowException();

    /// <summary>Returns microseconds since 1970. A local time is converted to UTC, and an unspecified one is taken as UTC.</summary>
    public static long ToMicroseconds(object date)
    {
        var ticks = date switch
        {
            DateTime { Kind: DateTimeKind.Local } local => local.ToUniversalTime().Ticks,
            DateTime time => time.Ticks,
            DateTimeOffset time => time.UtcTicks,
            _ => ((DateOnly)date).DayNumber * TimeSpan.TicksPerDay,
        };
        return (ticks / TimeSpan.TicksPerMicrosecond)
            - (DateTime.UnixEpoch.Ticks / TimeSpan.TicksPerMicrosecond);
    }

    private static double AsPrinted(ISpanFormattable number)
    {
        Span<char> text = stackalloc char[MaxFloatLength];
        number.TryFormat(text, out var length, [], CultureInfo.InvariantCulture);
        return double.Parse(text[..length], CultureInfo.InvariantCulture);
    }

    // The serializer knows [JsonStringEnumMemberName], but is too slow for each prediction.
    private static string NameOf(Enum value)
    {
        if (EnumNames.TryGetValue(value, out var name))
            return name;

        name = JsonSerializer.SerializeToElement<object>(value, RowType.Json).ToString();
        return EnumNames.Count < MaxEnumNames ? EnumNames.GetOrAdd(value, name) : name;
    }
}
