using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Training;

/// <summary>
/// Stores runs' metric points, which are too numerous for grain state. Does its own fencing, so an activation that outlived its silo's lease
/// cannot write.
/// </summary>
public interface ITrainingMetricsStore
{
    /// <summary>Raises a run's fence to a new attempt and drops the points past the step that it resumes from.</summary>
    /// <exception cref="Contracts.StaleAttemptException">A newer attempt has begun already.</exception>
    Task BeginAttemptAsync(
        TrainingRunId run,
        int attempt,
        long resumeStep,
        CancellationToken cancellationToken
    );

    /// <summary>Appends points; a point of the same series and step is replaced.</summary>
    /// <exception cref="Contracts.StaleAttemptException">A newer attempt has begun: nothing was written.</exception>
    Task AppendAsync(
        TrainingRunId run,
        int attempt,
        IReadOnlyList<MetricPoint> points,
        CancellationToken cancellationToken
    );

    /// <summary>Reads a run's points for one series (null for all) in step order, evenly downsampled to at most <paramref name="limit"/>.</summary>
    Task<IReadOnlyList<MetricPoint>> ReadAsync(
        TrainingRunId run,
        string? series,
        int limit,
        CancellationToken cancellationToken
    );
}
