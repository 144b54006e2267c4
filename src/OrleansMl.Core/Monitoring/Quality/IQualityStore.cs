using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>
/// Durably stores predictions awaiting ground truth and the results of joining them. Implemented by Storage; one contract suite runs against
/// every implementation.
/// </summary>
public interface IQualityStore
{
    /// <summary>Stores predictions and joins any whose outcomes arrived first. Skips rows that are already stored.</summary>
    /// <param name="predictions">Whole requests.</param>
    /// <returns>How many were joined.</returns>
    /// <exception cref="Contracts.InvalidInputException">The database rejects one of the rows.</exception>
    Task<int> AddAsync(
        JoinContext context,
        IReadOnlyList<LoggedPrediction> predictions,
        CancellationToken cancellationToken
    );

    /// <summary>Joins outcomes with their predictions and adds them to the window and to their experiment in one transaction. Each prediction row is joined once.</summary>
    /// <returns>A status for each outcome.</returns>
    Task<JoinStatus[]> JoinAsync(
        JoinContext context,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        CancellationToken cancellationToken
    );

    /// <summary>Replaces the outcomes of joined rows, in the windows that counted them, in one transaction.</summary>
    /// <returns>How many differed from the stored ones.</returns>
    Task<int> CorrectAsync(
        JoinContext context,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        CancellationToken cancellationToken
    );

    /// <summary>Like <see cref="ReadAsync"/>, for the windows in which the predictions were made. Their reference is empty.</summary>
    Task<IReadOnlyList<QualityWindow>> ReadByPredictionAsync(
        string model,
        long from,
        int seconds,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes those windows if they start before a cutoff in seconds since 1970.</summary>
    Task ForgetByPredictionAsync(string model, long before, CancellationToken cancellationToken);

    /// <summary>Reads the ground truth of a canary by step and version.</summary>
    Task<IReadOnlyList<StepSums>> ReadStepsAsync(
        string model,
        long experiment,
        CancellationToken cancellationToken
    );

    /// <summary>Reads the windows of a given length that start at or after a time, oldest first.</summary>
    Task<IReadOnlyList<QualityWindow>> ReadAsync(
        string model,
        long from,
        int seconds,
        CancellationToken cancellationToken
    );

    /// <summary>Reads the statistics of a traffic experiment, by version.</summary>
    Task<IReadOnlyDictionary<int, MetricSums>> ReadExperimentAsync(
        string model,
        long experiment,
        CancellationToken cancellationToken
    );

    /// <summary>Adds the statistics of rows that were joined elsewhere to a window. They count in no experiment.</summary>
    Task CountAsync(string model, QualityWindow window, CancellationToken cancellationToken);

    /// <summary>Deletes predictions that predate a cutoff or exceed the number to keep, unless continuous training awaits them, and windows that start before a cutoff in seconds since 1970.</summary>
    Task ForgetAsync(
        string model,
        DateTimeOffset before,
        int keep,
        long windowsBefore,
        CancellationToken cancellationToken
    );
}
