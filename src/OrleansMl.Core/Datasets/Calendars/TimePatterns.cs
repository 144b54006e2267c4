using System.Text.RegularExpressions;

namespace OrleansMl.Core.Datasets.Calendars;

/// <summary>Lists the patterns that one value may be written in, the likeliest first.</summary>
internal static partial class TimePatterns
{
    private const int MaxLength = 48;

    private static readonly string[] Clock = ["{hh}", "{mm}", "{ss}"];
    private static readonly string[] NeutralWords =
    [
        "fy",
        "cy",
        "y",
        "gj",
        "year",
        "de",
        "年",
        "日",
        "年第",
    ];

    /// <summary>The words in values and column names that say what a number within the year counts.</summary>
    private static readonly (string Field, string[] Words)[] Markers =
    [
        ("{MM}", ["m", "p", "month", "monat", "mois", "period", "月"]),
        ("{Q}", ["q", "t", "k", "qtr", "quarter", "quartal", "trimestre"]),
        ("{WW}", ["w", "wk", "kw", "cw", "week", "woche", "semaine", "semana", "周"]),
        ("{H}", ["h", "s", "half"]),
    ];

    [GeneratedRegex(@"[0-9]+|\p{L}+|[^0-9\p{L}]+", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Tokens { get; }

    /// <param name="name">The names of the value's columns.</param>
    public static IEnumerable<string> Of(string value, string name)
    {
        if (value.Length > MaxLength || value.AsSpan().ContainsAny('{', '}'))
            return [];
        if (TimeNotation.ReadIso(value) is not null)
            return [TimeNotation.IsoDate];
        if (new TimeNotation(TimeNotation.WeekRange).Read(value) is not null)
            return [TimeNotation.WeekRange];

        string[] tokens = [.. Tokens.Matches(value).Select(token => token.Value)];
        var words = tokens
            .Where(token => char.IsLetter(token[0]) && !IsName(token))
            .Select(word => word.ToLowerInvariant())
            .ToList();
        if (words.Except(NeutralWords).Except(Markers.SelectMany(marker => marker.Words)).Any())
            return [];
        // The months of a fiscal year belong to two calendar years.
        if (
            tokens.Any(IsName)
            && (words.Contains("fy") || name.Contains("fiscal", StringComparison.OrdinalIgnoreCase))
        )
            return [];

        var layouts = tokens.Where(IsSlot).ToArray() switch
        {
            [var digits] when !IsName(digits) => OfDigits(
                    digits.Length,
                    PeriodsOf(words, name),
                    words.Count > 0
                )
                .Select(pattern => new[] { pattern }),
            [var first, var second] => OfPair(first, second, PeriodsOf(words, name), tokens[0]),
            { Length: >= 3 and <= 6 } slots => OfDate(slots, value.Contains('.')),
            _ => [],
        };
        return layouts.Select(fields =>
        {
            var remaining = new Queue<string>(fields);
            return string.Concat(
                tokens.Select(token => IsSlot(token) ? remaining.Dequeue() : token)
            );
        });
    }

    private static bool IsName(string token) => MonthNames.NumberOf(token) > 0;

    private static bool IsSlot(string token) => char.IsAsciiDigit(token[0]) || IsName(token);

    private static string YearOf(string token) => token.Length > 2 ? "{Y}" : "{yy}";

    private static string[] PeriodsOf(List<string> words, string name)
    {
        var marked = Array.FindAll(Markers, marker => marker.Words.Intersect(words).Any());
        if (marked.Length == 0)
            marked = Array.FindAll(Markers, marker =>
                marker.Words.Any(word =>
                    word is { Length: > 2 } and not "period"
                    && name.Contains(word, StringComparison.OrdinalIgnoreCase)
                )
            );
        return [.. (marked.Length > 0 ? marked : Markers).Select(marker => marker.Field)];
    }

    private static IEnumerable<string> OfDigits(int length, string[] periods, bool hasWord) =>
        length switch
        {
            2 when hasWord => ["{yy}"],
            4 => ["{Y}", "{yy}{MM}"],
            5 => [.. periods.Select(period => "{Y}" + period)],
            6 => [.. periods.Select(period => "{Y}" + Pad(period)), "{MM}{Y}", "{yy}{MM}{DD}"],
            7 => ["{Y}{MMM}", "{Y}{JJJ}"],
            8 or 10 or 12 or 14 => ["{Y}{MM}{DD}" + string.Concat(Clock.Take((length - 8) / 2))],
            _ => [],
        };

    private static string Pad(string period) => $"{{{period[1]}{period[1]}}}";

    private static IEnumerable<string[]> OfPair(
        string first,
        string second,
        string[] periods,
        string leading
    )
    {
        var yearFirst = Fields(first, second).Select(period => new[] { YearOf(first), period });
        var yearLast = Fields(second, first).Select(period => new[] { period, YearOf(second) });
        return Markers.Any(marker => marker.Words.Contains(leading.ToLowerInvariant()))
            ? yearLast
            : yearFirst.Concat(yearLast);

        IEnumerable<string> Fields(string year, string period) =>
            IsName(year) ? []
            : IsName(period) ? ["{N}"]
            : period.Length == 3 ? ["{MMM}", "{JJJ}"]
            : periods.Select(Pad);
    }

    private static IEnumerable<string[]> OfDate(string[] slots, bool hasPeriods)
    {
        var month = slots.Any(IsName) ? "{N}" : "{MM}";
        if (slots[0].Length == 4 && !IsName(slots[0]))
            return
            [
                ["{Y}", month, "{DD}", .. Clock],
            ];
        // 03-11-12 may be anything.
        if (slots[2].Length < 4 && month is "{MM}")
            return [];

        string[] dayFirst = ["{DD}", month, YearOf(slots[2]), .. Clock];
        string[] monthFirst = [month, "{DD}", YearOf(slots[2]), .. Clock];
        return hasPeriods && month is "{MM}" ? [dayFirst] : [dayFirst, monthFirst];
    }
}
