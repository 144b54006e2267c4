namespace OrleansMl.Contracts.Deletion;

/// <summary>The kinds of resources that can be deleted.</summary>
public static class DeletionKinds
{
    /// <summary>A model or pipeline, or one of its versions.</summary>
    public const string Model = "model";

    /// <summary>A dataset, or one of its versions.</summary>
    public const string Dataset = "dataset";

    /// <summary>A training run.</summary>
    public const string Run = "run";

    /// <summary>A background task, such as a search, a script or a run of a flow.</summary>
    public const string Task = "task";

    /// <summary>A scoring job.</summary>
    public const string Job = "job";

    /// <summary>A federated job.</summary>
    public const string FederatedJob = "federated-job";

    /// <summary>A feature view with all its versions.</summary>
    public const string FeatureView = "feature-view";

    /// <summary>A labeling with its manual labels.</summary>
    public const string Labeling = "labeling";

    /// <summary>A flow.</summary>
    public const string Flow = "flow";

    /// <summary>A schedule of scoring jobs.</summary>
    public const string Schedule = "schedule";

    /// <summary>A topic with its events.</summary>
    public const string Topic = "topic";

    /// <summary>An experiment with its tracked runs and logged models.</summary>
    public const string Experiment = "experiment";

    /// <summary>A run that an MLflow client logged. Its name is the run's ID, after the prefix of its project.</summary>
    public const string TrackedRun = "tracked-run";

    /// <summary>A project with all its resources.</summary>
    public const string Project = "project";

    /// <summary>All kinds.</summary>
    public static IReadOnlyList<string> All { get; } =
    [
        Model,
        Dataset,
        Run,
        Task,
        Job,
        FederatedJob,
        FeatureView,
        Labeling,
        Flow,
        Schedule,
        Topic,
        Experiment,
        TrackedRun,
        Project,
    ];
}
