using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>
/// Durably stores predictions awaiting ground truth and the results of joining them. Implemented by Storage; one contract suite runs against
/// every implementation.
/// </summary>
public interface IQualityStore
{
    /// <summary>Stores predictions and joins any whose outcomes arrived first. Skips rows that are already stored.</summary>
    /// <param name="begin">The start of the window that receives joined rows, in seconds since 1970.</param>
    /// <param name="seconds">The window's length.</param>
    /// <returns>How many were joined.</returns>
    Task<int> AddAsync(
        string model,
        IReadOnlyList<LoggedPrediction> predictions,
        long begin,
        int seconds,
        CancellationToken cancellationToken
    );

    /// <summary>Joins outcomes with their predictions and adds them to the window in one transaction. Each prediction row is joined once.</summary>
    /// <param name="begin">The window's start, in seconds since 1970.</param>
    /// <param name="seconds">The window's length.</param>
    /// <param name="young">Predictions made since this time may not be stored yet, so their outcomes are held until they are.</param>
    Task<JoinResult> JoinAsync(
        string model,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        long begin,
        int seconds,
        DateTimeOffset young,
        CancellationToken cancellationToken
    );

    /// <summary>Reads the windows of a given length that start at or after a time, oldest first.</summary>
    Task<IReadOnlyList<QualityWindow>> ReadAsync(
        string model,
        long from,
        int seconds,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes predictions that predate a cutoff or exceed the number to keep, and windows that start before a cutoff in seconds since 1970.</summary>
    Task ForgetAsync(
        string model,
        DateTimeOffset before,
        int keep,
        long windowsBefore,
        CancellationToken cancellationToken
    );
}
