using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>
/// Durably stores predictions awaiting ground truth and the results of joining them. Implemented by Storage; one contract suite runs against
/// every implementation.
/// </summary>
public interface IQualityStore
{
    /// <summary>Stores predictions, and counts them in their windows. Skips rows that are already stored.</summary>
    /// <param name="predictions">Whole requests.</param>
    /// <exception cref="Contracts.InvalidInputException">The database rejects one of the rows.</exception>
    Task AddAsync(
        string model,
        int windowSeconds,
        IReadOnlyList<LoggedPrediction> predictions,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Joins outcomes with their predictions and adds them to the window and to their experiment, in one transaction. A row's first report
    /// counts, and replaces a default outcome. A correction replaces that report in the windows that counted it.
    /// </summary>
    /// <returns>A status for each outcome.</returns>
    Task<JoinStatus[]> JoinAsync(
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
