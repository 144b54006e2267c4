namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>The places of the <see cref="Victim"/> that hold a marked value. No generated request contains a mark, so none is an echo.</summary>
internal enum Mark
{
    /// <summary>The name of the model's output.</summary>
    Prediction,

    /// <summary>The items that the recommender knows.</summary>
    Recommendation,
    TrainingRow,
    Purchase,
    Outcome,
    HeldRow,
    Payload,
    Feature,
    View,
    Event,
    History,

    /// <summary>A number, because a learner returns no strings of its events.</summary>
    Learner,
    Scored,
    Run,
    Alias,
    Flow,
    Labeling,
    TrackedRun,
    TrackedFile,
}
