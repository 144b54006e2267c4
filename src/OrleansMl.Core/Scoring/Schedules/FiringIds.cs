using static System.FormattableString;

namespace OrleansMl.Core.Scoring.Schedules;

/// <summary>Derives job IDs for schedules. Each scheduled time has one ID, regardless of submitter or retries.</summary>
public static class FiringIds
{
    /// <summary>Builds a job ID from the schedule's name and the UTC due time.</summary>
    public static string Id(string schedule, DateTimeOffset due) =>
        Invariant($"{schedule}-{due.UtcDateTime:yyyyMMdd}t{due.UtcDateTime:HHmmss}z");

    /// <summary>Returns the submitter recorded for a schedule's jobs.</summary>
    public static string Submitter(string schedule) => $"schedule/{schedule}";
}
