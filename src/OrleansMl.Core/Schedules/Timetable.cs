using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Schedules;

/// <summary>A recurring schedule and its policy for missed firings.</summary>
public record Timetable
{
    /// <summary>The cron expression.</summary>
    [Key(
        "A cron expression with five fields: minute, hour, day of month, month and day of week. Macros such as @daily also work."
    )]
    [Text("a cron expression of five fields", 100)]
    public required string Cron { get; init; }

    /// <summary>The time zone of <see cref="Cron"/>.</summary>
    [Key("The time zone of the cron expression.")]
    [Text("an IANA time zone", 100)]
    public string TimeZone { get; init; } = "UTC";

    /// <summary>How missed firings are handled.</summary>
    [Key("How missed scheduled runs are handled.")]
    [Words("fire_once", "skip", "fire_all")]
    public MisfirePolicy Misfire { get; init; }

    /// <summary>How late a firing may be before it counts as missed.</summary>
    [Key("How late a scheduled run may be before it counts as missed.", Name = "misfire_seconds")]
    [Range(60, 30 * 24 * 60 * 60)]
    public TimeSpan MisfireAfter { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The maximum delay added to a firing.</summary>
    [Key(
        "Maximum jitter: each scheduled run is delayed by up to this many seconds.",
        Name = "jitter_seconds"
    )]
    [Range(0, 3_600)]
    public TimeSpan Jitter { get; init; }

    /// <summary>The earliest time at which a firing may be due.</summary>
    [Key("Earliest time of a scheduled run; UTC unless an offset is given.", Unset = "no limit")]
    [Form(typeof(TimestampRule))]
    public DateTimeOffset? From { get; init; }

    /// <summary>The latest time at which a firing may be due.</summary>
    [Key("Latest time of a scheduled run; UTC unless an offset is given.", Unset = "no limit")]
    [Form(typeof(TimestampRule))]
    public DateTimeOffset? Until { get; init; }

    /// <summary>Extracts a batch schedule's timetable.</summary>
    public static Timetable Of(BatchScheduleSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        return new Timetable
        {
            Cron = spec.Cron,
            TimeZone = spec.TimeZone,
            Misfire = spec.Misfire,
            MisfireAfter = spec.MisfireAfter,
            Jitter = spec.Jitter,
            From = spec.From,
            Until = spec.Until,
        };
    }
}
