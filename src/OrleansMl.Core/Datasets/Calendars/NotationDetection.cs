using System.Globalization;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Calendars;

/// <summary>Finds the notation of a time column. 202403 may be a month, a week or a count, so it chooses the reading with the fewest gaps.</summary>
public static class NotationDetection
{
    private const int MaxValues = 5_000;

    /// <summary>A few mistyped values must not hide the notation of the others.</summary>
    private const double MaxUnreadFraction = 0.05;

    // In gaps. One week 53 that ISO lacks outweighs an unusual calendar, but one missing week does not.
    private const double UnreadCost = 2;
    private const double UnusualCost = 1.5;

    /// <summary>With fewer values, years and counts cannot be told from months such as 2403.</summary>
    private const int MinShortIntegers = 18;

    private const int FirstIntegerYear = 1800;
    private const int LastIntegerYear = 2199;
    private const int Century = 100;
    private const int WeeksPerYear = 52;
    private const int WeeksPerLongYear = 53;
    private const int FourWeekPeriods = 13;
    private const double MaxAdjacentSteps = 1.5;

    /// <summary>Returns the notation; null if the values are no times, or their order of day and month is ambiguous.</summary>
    /// <param name="values">The distinct values.</param>
    /// <param name="name">The names of their columns.</param>
    /// <param name="kind">The kind of their column; text for several columns.</param>
    public static TimeNotation? Find(IEnumerable<string> values, string name, ColumnKind kind)
    {
        string[] texts = [.. values.Take(MaxValues)];
        if (texts.Length == 0)
            return null;

        string[] samples = [texts[^1], texts[texts.Length / 2], texts[0]];
        // As a number, October in 2024.10 cannot be told from January in 2024.1.
        var patterns =
            kind is ColumnKind.Number && texts.Any(text => text.Contains('.'))
                ? [TimeNotation.DecimalYear]
                : samples.SelectMany(sample => TimePatterns.Of(sample, name)).Distinct();
        var fitting = patterns
            .SelectMany(pattern => CalendarsOf(pattern, texts))
            .Select(notation => (Notation: notation, Cost: CostOf(notation, texts, kind)))
            .Where(each => each.Cost is not null)
            .OrderBy(each => each.Cost)
            .Select(each => each.Notation)
            .ToList();
        return fitting.Count == 0 || IsAmbiguous(fitting, texts) ? null : fitting[0];
    }

    /// <summary>Returns the notation of one value that is declared to be a date; null unless it clearly is a period or a compact date.</summary>
    public static TimeNotation? FindDeclared(string value, string name) =>
        TimePatterns
            .Of(value, name)
            .Where(pattern => pattern is not ("{Y}" or TimeNotation.IsoDate))
            .Select(pattern => new TimeNotation(pattern))
            .Where(notation =>
                !notation.Fields.Has('y') || (char.IsLetter(value[0]) && !value.Contains(' '))
            )
            .Where(notation =>
                !notation.Fields.Has('D')
                || notation.Pattern.StartsWith("{Y}", StringComparison.Ordinal)
            )
            .Where(notation => !notation.Fields.Has('h'))
            .FirstOrDefault(notation => notation.Read(value) is not null);

    private static bool IsAmbiguous(List<TimeNotation> fitting, string[] texts)
    {
        var dates = fitting.FindAll(notation => notation.Fields.Has('D'));
        return dates.Count > 1
            && texts.Any(text =>
                dates
                    .Select(notation => notation.Read(text))
                    .OfType<long>()
                    .Distinct()
                    .Skip(1)
                    .Any()
            );
    }

    private static IEnumerable<TimeNotation> CalendarsOf(string pattern, string[] texts)
    {
        var fields = new TimePattern(pattern);
        var spellings = texts
            .SelectMany(text => fields.Match(text) ?? [])
            .Distinct()
            .ToLookup(each => each.Key, each => each.Value);
        foreach (
            var letter in spellings
                .Where(each => each.Any(text => text.Length == 1))
                .Select(each => each.Key)
        )
            pattern = pattern.Replace(
                $"{{{letter}{letter}}}",
                $"{{{letter}}}",
                StringComparison.Ordinal
            );

        int[] years =
        [
            .. spellings['y'].Select(year => int.Parse(year, CultureInfo.InvariantCulture)).Order(),
        ];
        // In 1-Jan to 31-Mar, the numbers are days.
        if (!fields.Has('D') && years is [1, .., 30 or 31])
            yield break;

        var usual = new TimeNotation(pattern)
        {
            FirstYear = years.Length > 0 ? FindFirstYear(years) : null,
            Months = spellings.Contains('N') ? SpellMonths([.. spellings['N']]) : null,
        };
        yield return usual;

        if (fields.Has('W'))
        {
            // Epidemiological and fiscal calendars have their 53rd week in other years.
            foreach (
                var day in Enum.GetValues<DayOfWeek>().Where(day => day is not DayOfWeek.Monday)
            )
                yield return usual with
                {
                    WeekStart = day,
                };
            yield return Numbered('W', WeeksPerYear);
            yield return Numbered('W', WeeksPerLongYear);
        }
        else if (fields.Has('M') && !fields.Has('D'))
            yield return Numbered('M', FourWeekPeriods);

        TimeNotation Numbered(char letter, int count) =>
            new(TimePattern.Rename(pattern, letter, 'P'))
            {
                FirstYear = usual.FirstYear,
                PeriodsPerYear = count,
            };
    }

    /// <summary>Moves the turn of the century away from the data, so that 49 is followed by 50.</summary>
    private static int FindFirstYear(int[] years)
    {
        const int EarliestPastYear = 35;
        var (first, gap) = years
            .Select(
                (year, i) => (Year: year, Gap: year - (i > 0 ? years[i - 1] : years[^1] - Century))
            )
            .MaxBy(each => each.Gap);
        var isPast = first + Century - gap >= EarliestPastYear;
        return (isPast ? 1900 : 2000) + first - (gap / 3);
    }

    private static string[] SpellMonths(string[] seen)
    {
        var english = CultureInfo.InvariantCulture.DateTimeFormat;
        var unseen = seen.All(name => name.Length == 3)
            ? english.AbbreviatedMonthNames
            : english.MonthNames;
        return
        [
            .. Enumerable
                .Range(1, 12)
                .Select(month =>
                    seen.LastOrDefault(name => MonthNames.NumberOf(name) == month)
                    ?? unseen[month - 1]
                ),
        ];
    }

    private static double? CostOf(TimeNotation notation, string[] texts, ColumnKind kind)
    {
        long[] times = [.. texts.Select(notation.Read).OfType<long>().Order()];
        var unread = texts.Length - times.Length;
        if (unread > Math.Ceiling(MaxUnreadFraction * texts.Length) || unread >= times.Length)
            return null;
        if (kind is ColumnKind.Integer && IsCount(notation, times, texts))
            return null;

        var longestStep = MaxAdjacentSteps * notation.Resolution.Length;
        var gaps = times.Zip(times.Skip(1)).Count(pair => pair.Second - pair.First > longestStep);
        return gaps
            + (UnreadCost * unread)
            + (notation is { WeekStart: null, PeriodsPerYear: null } ? 0 : UnusualCost);
    }

    private static bool IsCount(TimeNotation notation, long[] times, string[] texts)
    {
        if (
            notation.Pattern is "{Y}"
            || DatasetDates.ToDate(times[times.Length / 2]).Year
                is < FirstIntegerYear
                    or > LastIntegerYear
        )
            return true;

        // Without a jump at the end of a year, only the usual notations are believed.
        var numbers = texts
            .Select(text => double.Parse(text, CultureInfo.InvariantCulture))
            .ToList();
        var isConsecutive = numbers.Max() - numbers.Min() < numbers.Count;
        return (notation.Fields.Has('y') && texts.Length < MinShortIntegers)
            || (
                isConsecutive
                && (
                    times.Length < texts.Length
                    || notation.Fields.Has('y')
                    || notation.Fields.Has('J')
                )
            );
    }
}
