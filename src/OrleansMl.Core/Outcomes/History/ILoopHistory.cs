namespace OrleansMl.Core.Outcomes.History;

/// <summary>Keeps what a report counts after the flow's runs, the versions and the predictions are deleted.</summary>
public interface ILoopHistory
{
    /// <summary>How long events and the counts of expired predictions are kept.</summary>
    static readonly TimeSpan Retention = TimeSpan.FromDays(5 * 366);

    /// <summary>Stores the events that are new, and deletes what is older than the <see cref="Retention"/>.</summary>
    Task RecordAsync(
        string model,
        IReadOnlyCollection<LoopEvent> events,
        CancellationToken cancellationToken
    );

    /// <param name="until">Exclusive.</param>
    Task<IReadOnlyList<LoopEvent>> ReadAsync(
        string model,
        DateTimeOffset since,
        DateTimeOffset until,
        CancellationToken cancellationToken
    );

    /// <summary>Counts the predictions of a period: all, those that await their outcome, and those whose outcome awaits its first cycle.</summary>
    /// <param name="until">Exclusive.</param>
    Task<(long All, long Open, long Waiting)> CountPredictionsAsync(
        string model,
        DateTimeOffset since,
        DateTimeOffset until,
        CancellationToken cancellationToken
    );
}
