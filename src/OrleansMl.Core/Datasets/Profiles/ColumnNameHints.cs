using System.Text.RegularExpressions;

namespace OrleansMl.Core.Datasets.Profiles;

/// <summary>Recognizes kinds of columns by the words in their names.</summary>
internal static partial class ColumnNameHints
{
    private static readonly string[] Identifiers = ["id", "key", "uuid", "index", "no", "nr"];
    private static readonly string[] Clock = ["hour", "weekday", "dayofweek", "dow"];
    private static readonly string[] Temperatures =
    [
        "temp",
        "temperature",
        "dew",
        "dewp",
        "dewpoint",
        "celsius",
        "fahrenheit",
    ];
    private static readonly string[] Calendar =
    [
        "year",
        "yr",
        "quarter",
        "season",
        "month",
        "week",
        "day",
        "date",
        "timestamp",
        "period",
    ];

    /// <summary>Whether the name ends like that of an identifier: <c>customer_id</c>, <c>OrderNo</c>.</summary>
    public static bool IsIdentifier(string name) =>
        Identifiers.Contains(Words(name).LastOrDefault());

    /// <summary>Whether the name is that of a part of a date: <c>month</c>, <c>fiscal_year</c>, but not <c>sales_per_day</c>.</summary>
    public static bool IsCalendar(string name) =>
        Words(name) is [.., var last] and var words
        && Calendar.Contains(last)
        && !words.Contains("per");

    /// <summary>Whether the name is that of a position in the day or the week: <c>hour</c>, <c>pickup_weekday</c>.</summary>
    public static bool IsClock(string name) =>
        Words(name) is [.., var last] and var words
        && Clock.Contains(last)
        && !words.Contains("per");

    /// <summary>Whether the name is that of a temperature: <c>temp_max</c>, <c>DewPoint</c>.</summary>
    public static bool IsTemperature(string name) => Words(name).Intersect(Temperatures).Any();

    private static string[] Words(string name) =>
        [.. Word().Matches(name).Select(word => word.Value.ToLowerInvariant())];

    [GeneratedRegex(@"\p{Lu}?\p{Ll}+|\p{Lu}+(?!\p{Ll})")]
    private static partial Regex Word();
}
