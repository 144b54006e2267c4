using OrleansMl.Contracts;
using OrleansMl.Core.Tracking.Search;

namespace OrleansMl.Core.Tracking;

/// <summary>Stores experiments and tracked runs. A write is durable when it returns. The store does not check access.</summary>
public interface ITrackingStore
{
    /// <summary>Creates an experiment; returns null if the name is taken, even by a deleted experiment.</summary>
    /// <param name="project">The owner.</param>
    /// <param name="name">The full name, with the project's prefix.</param>
    /// <param name="artifactLocation">A URI that the client writes artifacts to; null stores them in the cluster.</param>
    /// <param name="tags">The initial tags.</param>
    Task<Experiment?> CreateExperimentAsync(
        string project,
        string name,
        string? artifactLocation,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        CancellationToken cancellationToken
    );

    /// <summary>Returns a project's default experiment, creating it on first use.</summary>
    Task<Experiment> GetDefaultExperimentAsync(string project, CancellationToken cancellationToken);

    /// <summary>Returns an experiment, deleted or not; null if there is none.</summary>
    Task<Experiment?> FindExperimentAsync(long id, CancellationToken cancellationToken);

    /// <summary>Returns the experiment with a full name, deleted or not; null if there is none.</summary>
    Task<Experiment?> FindExperimentAsync(string name, CancellationToken cancellationToken);

    /// <summary>Returns the experiments of some projects (null: of all), deleted or not, ordered by ID.</summary>
    Task<IReadOnlyList<Experiment>> ListExperimentsAsync(
        IReadOnlyCollection<string>? projects,
        CancellationToken cancellationToken
    );

    /// <summary>Renames an active experiment; returns false if the name is taken.</summary>
    Task<bool> RenameExperimentAsync(long id, string name, CancellationToken cancellationToken);

    /// <summary>Sets a tag of an active experiment, or deletes it if the value is null.</summary>
    /// <exception cref="NotFoundException">The experiment, or the tag to delete, does not exist.</exception>
    Task SetExperimentTagAsync(
        long id,
        string key,
        string? value,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes or restores an experiment together with its runs.</summary>
    Task SetExperimentDeletedAsync(long id, bool isDeleted, CancellationToken cancellationToken);

    /// <summary>Creates a run unless one with its ID exists, and applies a batch to it in the same transaction.</summary>
    /// <exception cref="InvalidInputException">The batch is invalid, or the experiment or run is deleted.</exception>
    Task CreateRunAsync(TrackedRunInfo run, RunBatch batch, CancellationToken cancellationToken);

    /// <summary>Applies a batch to an active run.</summary>
    /// <exception cref="NotFoundException">The run does not exist.</exception>
    /// <exception cref="InvalidInputException">The batch is invalid or changes a parameter, or the run is deleted.</exception>
    Task LogAsync(string runId, RunBatch batch, CancellationToken cancellationToken);

    /// <summary>Replaces a tag of an active run by a function of its current value, atomically. Null stands for no tag. The function may be called more than once.</summary>
    Task ChangeRunTagAsync(
        string runId,
        string key,
        Func<string?, string?> change,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes or restores a run.</summary>
    Task SetRunDeletedAsync(string runId, bool isDeleted, CancellationToken cancellationToken);

    /// <summary>Returns a run's attributes; null if there is no such run.</summary>
    Task<TrackedRunInfo?> FindRunAsync(string runId, CancellationToken cancellationToken);

    /// <summary>Returns the runs that exist among some IDs, in the order of the IDs.</summary>
    Task<IReadOnlyList<TrackedRun>> GetRunsAsync(
        IReadOnlyList<string> runIds,
        CancellationToken cancellationToken
    );

    /// <summary>Returns a page of the runs that match a query.</summary>
    Task<SearchPage<TrackedRun>> SearchRunsAsync(
        RunQuery query,
        CancellationToken cancellationToken
    );

    /// <summary>Counts the runs that match a query, regardless of its offset and limit.</summary>
    Task<long> CountRunsAsync(RunQuery query, CancellationToken cancellationToken);

    /// <summary>Returns the names of the metrics that have several steps or several values in any of some runs, in order.</summary>
    Task<IReadOnlyList<string>> ListCurveKeysAsync(
        IReadOnlyList<string> runIds,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the curves that some runs have of some metrics, each thinned evenly to at most <paramref name="maxPoints"/> points plus its last.</summary>
    Task<IReadOnlyList<TrackedCurve>> GetCurvesAsync(
        IReadOnlyList<string> runIds,
        IReadOnlyList<string> keys,
        int maxPoints,
        CancellationToken cancellationToken
    );

    /// <summary>Returns a page of a metric's points, ordered by timestamp, step and value.</summary>
    Task<SearchPage<TrackedMetric>> GetMetricHistoryAsync(
        string runId,
        string key,
        int offset,
        int limit,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the distinct steps of a metric in ascending order.</summary>
    Task<IReadOnlyList<long>> GetMetricStepsAsync(
        string runId,
        string key,
        CancellationToken cancellationToken
    );

    /// <summary>Returns a metric's first points at some steps, ordered by step, timestamp and value.</summary>
    Task<IReadOnlyList<TrackedMetric>> GetMetricAtStepsAsync(
        string runId,
        string key,
        IReadOnlyCollection<long> steps,
        int limit,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Returns all points that runs of a project logged for some logged models, ordered by model, key, timestamp and step.
    /// The project keeps another project's runs from adding metrics to a model.
    /// </summary>
    Task<IReadOnlyList<TrackedMetric>> ListModelMetricsAsync(
        string project,
        IReadOnlyCollection<string> modelIds,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the distinct datasets that runs of some experiments used.</summary>
    Task<IReadOnlyList<DatasetSummary>> ListDatasetsAsync(
        IReadOnlyCollection<long> experimentIds,
        int limit,
        CancellationToken cancellationToken
    );
}
