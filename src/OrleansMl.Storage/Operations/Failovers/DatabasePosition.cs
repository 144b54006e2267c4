using System.Globalization;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Storage.Operations.Failovers;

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
    public bool IsReadOnly { get; init; }

    /// <summary>Whether the database rejects the writes of the probing silo.</summary>
    public bool IsFenced { get; init; }

    /// <summary>The receipts that the probe looked for.</summary>
    public IReadOnlyCollection<CommitReceipt> Receipts { get; init; } = [];

    /// <summary>Whether one of <see cref="Receipts"/> is missing.</summary>
    public bool LacksCommits { get; init; }

    /// <summary>Returns the rollback between an earlier probe and this one, or null.</summary>
    public DatabaseRollback? FindRollbackSince(DatabasePosition earlier, DateTimeOffset now)
    {
        // Under synchronous replication, a probe can see a heartbeat that was never confirmed.
        var isCertain = LacksCommits || (Beat < earlier.Beat && !earlier.IsSynchronous);
        if (Rollback is { } recorded && !(recorded.To <= earlier.Rollback?.To))
            return recorded with { IsCertain = recorded.IsCertain || isCertain };

        return isCertain ? Describe(earlier, now, isCertain: true) : null;
    }

    /// <summary>Returns the period in which the promotion of an asynchronous replica may have lost the commits of other silos, or null.</summary>
    public DatabaseRollback? FindPromotionSince(DatabasePosition earlier, DateTimeOffset now)
    {
        var isPromoted =
            Timeline is not null && earlier.Timeline is not null && Timeline != earlier.Timeline;
        return isPromoted && !earlier.IsSynchronous
            ? Describe(earlier, now, isCertain: false)
            : null;
    }

    private DatabaseRollback Describe(DatabasePosition earlier, DateTimeOffset now, bool isCertain)
    {
        var from = earlier.BeatAt < BeatAt ? earlier.BeatAt : BeatAt;
        var period = from is { } start
            ? $"between {Format(start)} and {Format(now)}"
            : $"before {Format(now)}";
        var cause = isCertain
            ? "The database went back in time"
            : "A silo died while an asynchronous replica of the database was promoted";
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
