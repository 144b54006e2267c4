using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Platform;

namespace OrleansMl.Core.Datasets.Calendars;

/// <summary>Converts between UTC and a zone's local time, both in microseconds since 1970.</summary>
/// <param name="Name">An IANA time zone, or a fixed offset such as <c>+09:00</c>.</param>
public sealed record LocalClock(string Name)
{
    private const int MaxOffsetHours = 14;

    /// <summary>One zone for each widespread rule of daylight saving time.</summary>
    private static readonly string[] ChangingZones =
    [
        "Europe/Berlin",
        "Europe/London",
        "Europe/Helsinki",
        "America/New_York",
        "America/Chicago",
        "America/Denver",
        "America/Los_Angeles",
        "America/Halifax",
        "America/Anchorage",
        "America/Mexico_City",
        "America/Santiago",
        "America/Sao_Paulo",
        "Australia/Sydney",
        "Australia/Adelaide",
        "Pacific/Auckland",
        "Asia/Jerusalem",
        "Africa/Cairo",
    ];

    private TimeZoneInfo Zone =>
        field ??= FindZone(Name)
            ?? throw new InvalidInputException(
                $"This machine does not know the time zone '{Name}'. Install its time zone database (tzdata)."
            );

    public static bool Exists(string name) => FindZone(name) is not null;

    /// <summary>Returns a zone with daylight saving time that meets a condition; null if there is none.</summary>
    public static LocalClock? FindChanging(Func<LocalClock, bool> fits) =>
        ChangingZones.Where(Exists).Select(name => new LocalClock(name)).FirstOrDefault(fits);

    /// <summary>Writes an offset from UTC: <c>+09:00</c>.</summary>
    public static string FormatOffset(long microseconds) =>
        (microseconds < 0 ? "-" : "+")
        + TimeSpan.FromMicroseconds(microseconds).ToString(@"hh\:mm", CultureInfo.InvariantCulture);

    public long ToLocal(long utc) => utc + OffsetAt(utc);

    /// <summary>Returns when the clock shows a time: never if it is set forward, and twice if it is set back.</summary>
    public IEnumerable<long> InstantsOf(long local) =>
        new[] { local - TimeSpan.MicrosecondsPerDay, local + TimeSpan.MicrosecondsPerDay }
            .Select(near => local - OffsetAt(near))
            .Distinct()
            .Where(utc => ToLocal(utc) == local);

    /// <summary>Returns when the clock first shows or skips a time.</summary>
    public long ToUtc(long local) =>
        InstantsOf(local).FirstOrDefault(local - OffsetAt(local - TimeSpan.MicrosecondsPerDay));

    /// <summary>Writes an instant as local time with its offset.</summary>
    public string Format(long utc) =>
        DatasetDates
            .ToDate(ToLocal(utc))
            .ToString("yyyy-MM-dd HH:mm:ss.FFFFFF", CultureInfo.InvariantCulture)
        + FormatOffset(OffsetAt(utc));

    private long OffsetAt(long utc) =>
        Zone.GetUtcOffset(DatasetDates.ToDate(utc)).Ticks / TimeSpan.TicksPerMicrosecond;

    private static TimeZoneInfo? FindZone(string name)
    {
        if (name is not ['+' or '-', ..])
            return IanaTimeZones.Find(name);

        return
            TimeSpan.TryParseExact(
                name[1..],
                @"hh\:mm",
                CultureInfo.InvariantCulture,
                out var offset
            )
            && offset.TotalHours <= MaxOffsetHours
            ? TimeZoneInfo.CreateCustomTimeZone(name, name[0] == '-' ? -offset : offset, name, name)
            : null;
    }
}
