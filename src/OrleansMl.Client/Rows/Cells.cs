using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;

namespace OrleansMl.Client.Rows;

/// <summary>Converts a member's value to the form that its column has in a dataset.</summary>
internal static class Cells
{
    private const int MaxEnumNames = 10_000;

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
            float or Half => double.Parse(ToText(value), CultureInfo.InvariantCulture),
            _ => Convert.ToDouble(value, CultureInfo.InvariantCulture),
        };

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

    // The serializer knows [JsonStringEnumMemberName], but is too slow for each prediction.
    private static string NameOf(Enum value)
    {
        if (EnumNames.TryGetValue(value, out var name))
            return name;

        name = JsonSerializer.SerializeToElement<object>(value, RowType.Json).ToString();
        return EnumNames.Count < MaxEnumNames ? EnumNames.GetOrAdd(value, name) : name;
    }
}
