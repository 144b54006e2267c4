using OrleansMl.Contracts.Documents;
using OrleansMl.Services.Serving;

namespace OrleansMl.Grains.Schedules;

/// <summary>
/// Schedules start jobs at set times. These options limit how many schedules there may be, how often they may fire and how much history
/// they keep.
/// </summary>
public sealed class ScheduleOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:Schedules";

    /// <summary>
    /// Maximum number of schedules in the cluster. The limit also bounds how many schedules can fire at once. A request to create a
    /// schedule beyond the limit is rejected. If several schedules are created at once, the total may exceed the limit slightly. Default
    /// 1,000.
    /// </summary>
    [Range(0, 1_000_000)]
    public int Limit { get; set; } = 1_000;

    /// <summary>
    /// Minimum interval between firings of a schedule. The interval must be at least one minute, because schedules are driven by Orleans
    /// reminders (durable timers) that tick once a minute. Default 1 minute.
    /// </summary>
    [Range(60, 31_622_400)]
    public TimeSpan MinInterval { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>Number of firings kept in a schedule's history, which is stored with the schedule. Default 100.</summary>
    [Range(1, 10_000)]
    public int History { get; set; } = 100;

    /// <summary>
    /// Maximum number of attempts to submit a scheduled job. If the model, data or job queue is unavailable, the schedule tries again every
    /// minute. If all attempts fail, that scheduled run fails. Default 10.
    /// </summary>
    [Range(1, 10_000)]
    public int MaxSubmitAttempts { get; set; } = 10;
}
