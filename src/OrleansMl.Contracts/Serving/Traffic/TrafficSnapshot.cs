namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>
/// The traffic state of a model, with all data that silos have reported for the current traffic experiment. The reported data lags by
/// a few seconds.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrafficSnapshot")]
public sealed record TrafficSnapshot
{
    /// <summary>The model.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>
    /// The number of the current traffic experiment, or 0 if the model has never had an experiment. For example, experiment 5 is the one
    /// that started with revision 5 of the serving policy.
    /// </summary>
    [Id(1)]
    public required long Experiment { get; init; }

    /// <summary>When the experiment started.</summary>
    [Id(2)]
    public DateTimeOffset? Since { get; init; }

    /// <summary>The traffic policy in effect, or null if the model has no traffic policy.</summary>
    [Id(3)]
    public TrafficPolicy? Policy { get; init; }

    /// <summary>The statistics by version, over the whole experiment.</summary>
    [Id(4)]
    public IReadOnlyList<ArmStatistics> Arms { get; init; } = [];

    /// <summary>
    /// The comparisons between live and shadow predictions, with one entry for each pair of live version and shadow version.
    /// </summary>
    [Id(5)]
    public IReadOnlyList<ShadowStatistics> Shadows { get; init; } = [];

    /// <summary>The canary, if there is one.</summary>
    [Id(6)]
    public CanaryStatus? Canary { get; init; }

    /// <summary>
    /// The last 200 traffic decisions, such as canary promotions and rollbacks, newest first. The list covers all of the model's experiments.
    /// </summary>
    [Id(7)]
    public IReadOnlyList<TrafficDecision> Decisions { get; init; } = [];

    /// <summary>
    /// The number of requests that the canary version has served in the current step of its rollout. Null if there is no canary.
    /// </summary>
    [Id(8)]
    public long? CanaryStepRequests { get; init; }

    /// <summary>Why the canary's outcomes are not yet enough to judge its quality; null if it is not waiting for that.</summary>
    [Id(9)]
    public string? CanaryUncertainty { get; init; }
}
