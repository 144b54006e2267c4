namespace OrleansMl.Services.Deletion.Planning;

/// <summary>The order in which messages list a resource's users: definitions, and then running work.</summary>
internal enum UsageOrder
{
    Pipelines,
    FeatureViews,
    Schedules,
    Consumers,
    Documents,
    Flows,
    ScoringJobs,
    TrainingRuns,
    OtherJobs,
    Tasks,
}
