using System.Globalization;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Storage.Operations;

/// <summary>How far the database's history has advanced, according to one probe.</summary>
/// <param name="Beat">The number of heartbeats that the silos have written.</param>
/// <param name="Timeline">PostgreSQL's timeline, which every promotion changes; null if the server does not reveal it.</param>
/// <param name="IsSynchronous">Whether commits wait for a replica.</param>
/// <param name="HighestDevice">The highest device number.</param>
/// <param name="Rollback">The latest recorded rollback.</param>
internal sealed record DatabasePosition(
    long Beat,
    DateTimeOffset? BeatAt,
    string? Timeline,
    bool IsSynchronous,
    long HighestDevice,
    DatabaseRollback? Rollback
)
{
    /// <summary>Returns the rollback between an earlier probe and this one, or null.</summary>
    public DatabaseRollback? FindRollbackSince(DatabasePosition earlier, DateTimeOffset now)
    {
        var isCertain = Beat < earlier.Beat;
        if (Rollback is { } recorded && !(recorded.To <= earlier.Rollback?.To))
            return recorded with { IsCertain = recorded.IsCertain || isCertain };

        // A replica usually lags by less than a heartbeat, so its promotion is all that reveals the loss.
        var isPromoted =
            Timeline is not null && earlier.Timeline is not null && Timeline != earlier.Timeline;
        if (!isCertain && (!isPromoted || earlier.IsSynchronous))
            return null;

        var from = earlier.BeatAt < BeatAt ? earlier.BeatAt : BeatAt;
        var period = from is { } start
            ? $"between {Format(start)} and {Format(now)}"
            : $"before {Format(now)}";
        var cause = isCertain
            ? "The database went back in time"
            : "An asynchronous replica of the database was promoted";
        return new()
        {
            From = from,
            To = now,
            IsCertain = isCertain,
            Description = $"{cause}, so changes {period} may be lost.",
        };
    }

    private static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);
}
