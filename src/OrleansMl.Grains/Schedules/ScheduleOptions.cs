using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Serving;

namespace OrleansMl.Grains.Schedules;

/// <summary>Limits of schedules.</summary>
public sealed class ScheduleOptions
{
    /// <summary>The configuration's section.</summary>
    public const string Section = "OrleansMl:Schedules";

    /// <summary>
    /// Maximum schedules in the cluster, which bounds how many can fire at once; further ones are rejected. Concurrent calls may exceed
    /// it slightly. Default 1,000.
    /// </summary>
    [Range(0, 1_000_000)]
    public int Limit { get; set; } = 1_000;

    /// <summary>Minimum interval between firings of a schedule; at least one minute, the period of reminders. Default 1 minute.</summary>
    [Range(60, 31_622_400)]
    public TimeSpan MinInterval { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>Firings kept in a schedule's history, which is part of its state. Default 100.</summary>
    [Range(1, 10_000)]
    public int History { get; set; } = 100;

    /// <summary>
    /// Attempts, a minute apart, to submit a firing's job while the model, data or job queue is unavailable; the firing then fails.
    /// Default 10.
    /// </summary>
    [Range(1, 10_000)]
    [EarlierName("SubmitTries")]
    public int MaxSubmitAttempts { get; set; } = 10;
}
