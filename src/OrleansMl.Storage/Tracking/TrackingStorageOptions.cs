using OrleansMl.Contracts.Documents;

namespace OrleansMl.Storage.Tracking;

/// <summary>Limits of experiment tracking.</summary>
public sealed class TrackingStorageOptions
{
    /// <summary>
    /// Days for which a deleted run or experiment can be restored. After this period, the run or experiment is removed permanently,
    /// together with its artifacts. A value of 0 keeps deleted runs and experiments indefinitely. Default 30.
    /// </summary>
    [Range(0, 36_500)]
    public int KeepDeletedDays { get; set; } = 30;

    /// <summary>
    /// Logged metrics, parameters and tags are queued before they are written to the database. Each process queues at most this many. When
    /// the queue is full, logging requests are rejected with HTTP 429. Default 500,000.
    /// </summary>
    [Range(10_000, 100_000_000)]
    public int MaxQueuedRows { get; set; } = 500_000;

    /// <summary>Maximum experiments per project, including deleted ones. Default 20,000.</summary>
    [Range(2, 1_000_000)]
    public int MaxExperiments { get; set; } = 20_000;

    /// <summary>
    /// The artifact location for new experiments, such as <c>s3://bucket/mlflow</c>. MLflow clients upload directly to this URI. The option
    /// corresponds to MLflow's <c>--default-artifact-root</c>. The cluster never reads files from this URI, so it cannot serve models that
    /// are stored under it. The setting does not apply to a project's <c>Default</c> experiment. If no URI is set (the default), artifacts
    /// are stored in the cluster.
    /// </summary>
    public string DefaultArtifactRoot { get; set; } = "";
}
