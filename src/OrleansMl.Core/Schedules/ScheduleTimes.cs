using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Cronos;
using OrleansMl.Platform;

namespace OrleansMl.Core.Schedules;

/// <summary>
/// A schedule's firing times: a cron expression in a time zone, between two bounds. When clocks go forward, a skipped time fires at the next
/// valid one. When they go back, an expression with <c>*</c>, a range or a step in its minute or hour fires in both repeated hours, and any
/// other only in the first (Cronos' rules). Immutable.
/// </summary>
public sealed class ScheduleTimes
{
    /// <summary>Missed firings are counted up to this.</summary>
    public const int MaxCounted = 10_000;

    private const int MaxCron = 100;
    private const int MaxZone = 100;
    private const string CronosPreamble = "The given cron expression has an invalid format. ";
    private const int MaxGapsChecked = 1_500;

    // Search backwards in growing spans, so that frequent expressions are cheap and rare ones are still found.
    private static readonly TimeSpan[] Spans =
    [
        TimeSpan.FromHours(2),
        TimeSpan.FromDays(2),
        TimeSpan.FromDays(40),
        TimeSpan.FromDays(400),
        TimeSpan.FromDays(366 * 9),
    ];

    private readonly CronExpression _cron;
    private readonly TimeZoneInfo _zone;
    private readonly DateTimeOffset _from;
    private readonly DateTimeOffset _until;
    private readonly TimeSpan _jitter;
    private readonly string _name;

    private ScheduleTimes(string name, Timetable spec, CronExpression cron, TimeZoneInfo zone)
    {
        _name = name;
        _cron = cron;
        _zone = zone;
        _from = spec.From ?? DateTimeOffset.MinValue;
        _until = spec.Until ?? DateTimeOffset.MaxValue;
        _jitter = spec.Jitter;
    }

    /// <summary>Parses a schedule. Returns false if the expression or time zone is invalid.</summary>
    /// <param name="name">The schedule's name, which seeds the jitter.</param>
    /// <param name="problem">The error, starting with its key.</param>
    public static bool TryCreate(
        string name,
        Timetable spec,
        [NotNullWhen(true)] out ScheduleTimes? times,
        [NotNullWhen(false)] out string? problem
    )
    {
        ArgumentNullException.ThrowIfNull(spec);
        times = null;
        if (spec.Cron.Length is 0 or > MaxCron)
            problem = $"cron: expected 1 to {MaxCron} characters, got {spec.Cron.Length}.";
        else if (
            spec.TimeZone.Length is 0 or > MaxZone
            || IanaTimeZones.Find(spec.TimeZone) is not { } zone
        )
            problem =
                $"time_zone: {IanaTimeZones.DescribeUnknown(spec.TimeZone[..Math.Min(spec.TimeZone.Length, MaxZone)])}";
        else
        {
            try
            {
                times = new ScheduleTimes(name, spec, CronExpression.Parse(spec.Cron), zone);
                problem = null;
                return true;
            }
            catch (CronFormatException error)
            {
                var fields = spec.Cron.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
                problem =
                    fields.Length == 5
                        ? $"cron: '{spec.Cron}' is invalid. {error.Message.Replace(CronosPreamble, "", StringComparison.Ordinal)}"
                        : $"cron: expected five fields (minute, hour, day of month, month, day of week), got '{spec.Cron}': {error.Message}";
            }
        }
        return false;
    }

    /// <summary>Returns the first scheduled time after the given one, or null if there is none.</summary>
    public DateTimeOffset? After(DateTimeOffset time)
    {
        var inclusive = time < _from;
        return Cron(inclusive ? _from : time, inclusive) is { } next && next <= _until
            ? next
            : null;
    }

    /// <summary>Enumerates the scheduled times after the given one.</summary>
    public IEnumerable<DateTimeOffset> Next(DateTimeOffset after, int count)
    {
        for (var i = 0; i < count && After(after) is { } next; i++, after = next)
            yield return next;
    }

    /// <summary>Returns the latest scheduled time after <paramref name="after"/> and at or before the given time, or null.</summary>
    public DateTimeOffset? Newest(DateTimeOffset after, DateTimeOffset time)
    {
        var low = after < _from ? _from.AddTicks(-1) : after;
        var high = time < _until ? time : _until;
        foreach (var span in Spans)
        {
            if (high <= low)
                return null;
            var begin = high - low > span ? high - span : low;
            DateTimeOffset? newest = null;
            for (
                var next = Cron(begin, false);
                next is { } at && at <= high;
                next = Cron(at, false)
            )
                newest = at;
            if (newest is not null || begin == low)
                return newest;
        }
        return null;
    }

    /// <summary>Counts the scheduled times strictly between two times, up to <see cref="MaxCounted"/>, and returns the first.</summary>
    public (int Count, DateTimeOffset First) Between(DateTimeOffset after, DateTimeOffset before)
    {
        var count = 0;
        var first = after;
        for (
            var next = After(after);
            next is { } at && at < before && count < MaxCounted;
            next = After(at)
        )
        {
            if (count++ == 0)
                first = at;
        }
        return (count, first);
    }

    /// <summary>Returns the smallest gap between upcoming times, or null if fewer than two remain.</summary>
    public TimeSpan? SmallestGap(DateTimeOffset now)
    {
        TimeSpan? smallest = null;
        DateTimeOffset? last = null;
        foreach (var time in Next(now, MaxGapsChecked))
        {
            if (last is { } before && (smallest is null || time - before < smallest))
                smallest = time - before;
            last = time;
        }
        return smallest;
    }

    /// <summary>Applies jitter to a scheduled time. Deterministic for a given schedule and time.</summary>
    public DateTimeOffset Jittered(DateTimeOffset due)
    {
        if (_jitter <= TimeSpan.Zero)
            return due;
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes($"{_name} {due.UtcTicks}"), hash);
        var share = BitConverter.ToUInt32(hash) / (double)uint.MaxValue;
        return due + TimeSpan.FromSeconds(Math.Floor(_jitter.TotalSeconds * share));
    }

    private DateTimeOffset? Cron(DateTimeOffset from, bool inclusive) =>
        _cron.GetNextOccurrence(from, _zone, inclusive);
}
