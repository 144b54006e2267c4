namespace OrleansMl.Core.Tracking;

/// <summary>The tags that have a meaning to MLflow's clients.</summary>
public static class TrackingTags
{
    /// <summary>A run's display name.</summary>
    public const string RunName = "mlflow.runName";

    /// <summary>The ID of a nested run's parent.</summary>
    public const string ParentRunId = "mlflow.parentRunId";

    /// <summary>What a run used a dataset for.</summary>
    public const string DatasetContext = "mlflow.data.context";

    /// <summary>The JSON list of the models that an MLflow 2 client logged to a run.</summary>
    public const string ModelHistory = "mlflow.log-model.history";

    /// <summary>The ID of the script or notebook task whose code created a run.</summary>
    public const string Task = "oml.task";

    /// <summary>The number of that task's attempt.</summary>
    public const string TaskAttempt = "oml.task.attempt";

    /// <summary>The ID of that task's uploaded code.</summary>
    public const string TaskCode = "oml.task.code";

    /// <summary>That task's dataset versions, separated by commas.</summary>
    public const string TaskDatasets = "oml.task.datasets";

    /// <summary>The name of that task's environment.</summary>
    public const string TaskEnvironment = "oml.task.environment";
}
