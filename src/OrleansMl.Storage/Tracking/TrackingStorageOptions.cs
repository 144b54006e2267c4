using OrleansMl.Contracts.Documents;

namespace OrleansMl.Storage.Tracking;

/// <summary>Limits of experiment tracking.</summary>
public sealed class TrackingStorageOptions
{
    /// <summary>
    /// Days for which a deleted run or experiment can be restored. After that it is removed permanently, with its artifacts. 0 keeps
    /// deleted runs and experiments indefinitely. Default 30.
    /// </summary>
    [Range(0, 36_500)]
    public int KeepDeletedDays { get; set; } = 30;

    /// <summary>Maximum metrics, parameters and tags waiting to be written in this process; further requests get 429. Default 500,000.</summary>
    [Range(10_000, 100_000_000)]
    public int MaxQueuedRows { get; set; } = 500_000;

    /// <summary>Maximum experiments per project, including deleted ones. Default 20,000.</summary>
    [Range(2, 1_000_000)]
    public int MaxExperiments { get; set; } = 20_000;

    /// <summary>
    /// A URI, such as <c>s3://bucket/mlflow</c>, to which MLflow clients upload the artifacts of new experiments directly, like MLflow's
    /// <c>--default-artifact-root</c>. The cluster never reads files there, so it cannot serve models stored there. The setting does not
    /// apply to a project's <c>Default</c> experiment. If it is empty (the default), artifacts are stored in the cluster.
    /// </summary>
    public string DefaultArtifactRoot { get; set; } = "";
}
