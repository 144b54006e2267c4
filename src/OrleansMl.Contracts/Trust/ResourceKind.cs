namespace OrleansMl.Contracts.Trust;

/// <summary>
/// The kinds of resource that a project owns. Datasets, feature views, labeling definitions, models and topics can be shared with
/// other projects.
/// </summary>
public enum ResourceKind
{
    /// <summary>A dataset with all its versions.</summary>
    Dataset,

    /// <summary>A feature view.</summary>
    FeatureView,

    /// <summary>A model or pipeline with all its versions and policies.</summary>
    Model,

    /// <summary>A topic with its events.</summary>
    Topic,

    /// <summary>A flow.</summary>
    Flow,

    /// <summary>A schedule that starts batch scoring jobs.</summary>
    Schedule,

    /// <summary>A federated job.</summary>
    FederatedJob,

    /// <summary>A training run, scoring job, search or other background task.</summary>
    Task,

    /// <summary>An experiment with its tracked runs.</summary>
    Experiment,

    /// <summary>A labeling definition with its labeling functions and manual labels.</summary>
    Labeling,
}
