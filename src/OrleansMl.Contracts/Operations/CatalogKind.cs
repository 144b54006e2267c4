namespace OrleansMl.Contracts.Operations;

/// <summary>The resources that <see cref="ICatalogGrain"/> lists.</summary>
public enum CatalogKind
{
    /// <summary>Datasets, by name.</summary>
    Datasets,

    /// <summary>Feature views, by name.</summary>
    FeatureViews,

    /// <summary>Labeling definitions, by name.</summary>
    Labelings,

    /// <summary>Models, by name. A pipeline has the status <c>pipeline</c>.</summary>
    Models,

    /// <summary>Model versions, by <c>name@version</c>. The prefix <c>name@</c> selects one model's versions.</summary>
    ModelVersions,

    /// <summary>Training runs, by ID. The status is the phase.</summary>
    TrainingRuns,

    /// <summary>Scoring jobs, by ID. The status is the phase.</summary>
    ScoringJobs,

    /// <summary>Searches, imports and other background tasks, by ID. The status is the phase.</summary>
    Tasks,

    /// <summary>Flows, by name. The status is <c>active</c> or <c>paused</c>.</summary>
    Flows,

    /// <summary>Scoring schedules, by name. The status is <c>active</c> or <c>paused</c>.</summary>
    Schedules,

    /// <summary>Federated jobs, by name. The status is the phase.</summary>
    FederatedJobs,
}
