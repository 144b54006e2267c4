using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Jobs;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>The start, the periods and the scheduled cycles of a replay, on the clock of its table.</summary>
internal sealed class ReplayClock
{
    /// <summary>The resolution of a table's times.</summary>
    public static readonly TimeSpan Tick = TimeSpan.FromMicroseconds(1);

    private const int MaxPeriods = 400;
    private const int DefaultPeriods = 30;
    private const int MaxCycles = 2_000;

    // A live model's time depends on its name, and lies within a few hours of this one.
    private static readonly TimeSpan DailyCycle = new(3, 17, 0);

    private static readonly TimeSpan[] RoundPeriods =
    [
        TimeSpan.FromSeconds(1),
        TimeSpan.FromSeconds(10),
        TimeSpan.FromMinutes(1),
        TimeSpan.FromMinutes(10),
        TimeSpan.FromHours(1),
        TimeSpan.FromHours(6),
        TimeSpan.FromDays(1),
        TimeSpan.FromDays(7),
        TimeSpan.FromDays(14),
        TimeSpan.FromDays(28),
        TimeSpan.FromDays(91),
        TimeSpan.FromDays(364),
    ];

    private readonly ReplayTable _table;
    private readonly TimeSpan? _every;

    /// <exception cref="InvalidInputException">The settings do not fit the table's times.</exception>
    public ReplayClock(ReplayTable table, BacktestSettings settings)
    {
        var times = table.Times;
        if (times[0] == times[^1])
            throw new InvalidInputException(
                $"time: expected rows of different times, but '{settings.Time}' is {Format(times[0])} in all of them."
            );

        _table = table;
        _every = settings.Every;
        Start = settings.Start?.ToUniversalTime()
            ?? times[Math.Max(times.Length / 3, table.CountBefore(times[0] + Tick))];

        // A rule needs no earlier rows.
        if (settings.Rule is not null && Start < times[0])
            Start = times[0];
        if ((Start <= times[0] && settings.Rule is null) || Start > times[^1])
            throw new InvalidInputException(
                $"start: expected a time with rows before and after it, but '{settings.Time}' runs from {Format(times[0])} to {Format(times[^1])}; got {Format(Start)}."
            );

        End = Add(times[^1], Tick);
        FirstRow = table.CountBefore(Start);
        RequireAtMost(MaxCycles, "every", "cycles", settings.Every);
        RequireAtMost(MaxPeriods, "period", "periods", settings.Period);
        Period = settings.Period ?? (Span / _every <= MaxPeriods ? _every!.Value : ChoosePeriod());
    }

    /// <summary>The time of the first training.</summary>
    public DateTimeOffset Start { get; }

    /// <summary>The time just after the last prediction.</summary>
    public DateTimeOffset End { get; }

    /// <summary>The first row that is predicted.</summary>
    public int FirstRow { get; }

    public TimeSpan Period { get; }

    public int Periods => PeriodOf(_table.Times[^1]) + 1;

    /// <summary>Whether outcomes start cycles, as for a live model.</summary>
    public bool HasTriggers => _every is null;

    /// <summary>How soon a cycle starts once it is due. A silo needs about a second, which would be long for a table of minutes.</summary>
    public TimeSpan Latency =>
        TimeSpan.FromTicks(Math.Clamp(Span.Ticks / 100_000, Tick.Ticks, TimeSpan.TicksPerSecond));

    private TimeSpan Span => End - Start;

    /// <summary>Adds a duration without leaving the calendar.</summary>
    public static DateTimeOffset Add(DateTimeOffset time, TimeSpan duration) =>
        new(
            Math.Clamp(
                time.UtcTicks + Math.Min(duration.Ticks, DateTime.MaxValue.Ticks),
                0,
                DateTime.MaxValue.Ticks
            ),
            TimeSpan.Zero
        );

    public static string Format(DateTimeOffset time) =>
        DatasetDates.Format(DatasetDates.Of(time.UtcDateTime));

    public int PeriodOf(DateTimeOffset time) => (int)((time - Start).Ticks / Period.Ticks);

    public DateTimeOffset StartOf(int period) =>
        Add(Start, TimeSpan.FromTicks(period * Period.Ticks));

    /// <summary>Returns the time of the first scheduled cycle after a time.</summary>
    public DateTimeOffset FindScheduled(DateTimeOffset after)
    {
        if (_every is { } every)
            return Add(
                after,
                TimeSpan.FromTicks(every.Ticks - ((after - Start).Ticks % every.Ticks))
            );

        var untilToday = DailyCycle - after.UtcDateTime.TimeOfDay;
        return Add(
            after,
            untilToday > TimeSpan.Zero ? untilToday : untilToday + TimeSpan.FromDays(1)
        );
    }

    /// <summary>
    /// Returns the earliest time for the cycle after one at a time. Decades of daily cycles would take days, so each waits for a small
    /// fraction of the table's rows or of its time, whichever passes first.
    /// </summary>
    public DateTimeOffset FindEarliest(DateTimeOffset after)
    {
        const int Steps = MaxCycles / 2;
        var times = _table.Times;
        var row = _table.CountBefore(after) + ((times.Length - FirstRow) / Steps);
        var byTime = Add(after, Span / Steps);
        return HasTriggers
            ? (row < times.Length && times[row] < byTime ? times[row] : byTime)
            : after;
    }

    private TimeSpan ChoosePeriod() =>
        RoundPeriods.FirstOrDefault(
            period => Span / period <= DefaultPeriods,
            RoundPeriods[^1] * Math.Ceiling(Span / RoundPeriods[^1] / DefaultPeriods)
        );

    private void RequireAtMost(int limit, string key, string what, TimeSpan? length)
    {
        if (length <= TimeSpan.Zero)
            throw new InvalidInputException($"{key}: expected a duration above 0.");
        if (Span / length is { } count && count > limit)
            throw new InvalidInputException(
                Invariant(
                    $"{key}: expected at most {limit:N0} {what} from {Format(Start)} to {Format(_table.Times[^1])}, got {Math.Ceiling(count):N0}. Choose a longer duration or a later start."
                )
            );
    }
}
