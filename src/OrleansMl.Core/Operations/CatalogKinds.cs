namespace OrleansMl.Core.Operations;

/// <summary>The kinds of catalog entries.</summary>
public static class CatalogKinds
{
    /// <summary>Datasets, by name.</summary>
    public const string Dataset = "dataset";

    /// <summary>Models, by name.</summary>
    public const string Model = "model";

    /// <summary>The status of models that are pipelines; others have none.</summary>
    public const string PipelineStatus = "pipeline";

    /// <summary>Model versions, by <c>name@version</c>.</summary>
    public const string ModelVersion = "model-version";

    /// <summary>Models with active alerts, by name.</summary>
    public const string ActiveAlerts = "standing-alerts";

    /// <summary>Long-running inference, by id; the status is the phase.</summary>
    public const string InferenceJob = "inference-job";

    /// <summary>Schedules of batch jobs, by name; the status is Active or Paused.</summary>
    public const string BatchSchedule = "batch-schedule";

    /// <summary>Flows, by name; the status is Active or Paused.</summary>
    public const string Flow = "flow";

    /// <summary>Federated jobs, by name; the status is the phase.</summary>
    public const string FederatedJob = "federated-job";

    /// <summary>Training runs, by id; the status is the phase.</summary>
    public const string TrainingRun = "training-run";

    /// <summary>Tasks of kinds without a dedicated list, by ID; the status is the phase.</summary>
    public const string Work = "work";

    /// <summary>Feature views, by name.</summary>
    public const string FeatureView = "feature-view";

    /// <summary>Labelings, by name.</summary>
    public const string Labeling = "labeling";

    /// <summary>Search results, by search ID.</summary>
    public const string Found = "found";

    /// <summary>Lineage edges, keyed by <c>source result</c>; the status is the operation.</summary>
    public const string Derivation = "derivation";

    /// <summary>The names of private datasets, including those without versions, each followed by a space.</summary>
    public const string PrivateDataset = "private-dataset";

    /// <summary>Deleted resources, by <c>KIND/NAME</c>; the status is the key of the resource that they were deleted with.</summary>
    public const string Trash = "trash";

    /// <summary>Retention policies, by <c>KIND/NAME</c>.</summary>
    public const string Retention = "retention";

    /// <summary>Pinned resources, by <c>KIND/NAME</c>.</summary>
    public const string Pin = "pin";

    /// <summary>Model versions that applications call by number, by <c>NAME@VERSION</c>; the time is that of a recent call.</summary>
    public const string CalledVersion = "called-version";

    /// <summary>The database's heartbeat and its latest rollback.</summary>
    public const string Database = "database";
}
