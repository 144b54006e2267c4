namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The traffic state of a model: all data that silos have reported for the experiment, with a lag of a few seconds.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrafficSnapshot")]
public sealed record TrafficSnapshot
{
    /// <summary>The model.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>The traffic experiment; 0 if the model has never had one. An experiment's number is the revision of the serving policy that started it.</summary>
    [Id(1)]
    public required long Experiment { get; init; }

    /// <summary>When the experiment started.</summary>
    [Id(2)]
    public DateTimeOffset? Since { get; init; }

    /// <summary>The traffic policy in effect; null if there is none.</summary>
    [Id(3)]
    public TrafficPolicy? Policy { get; init; }

    /// <summary>The statistics by version, over the whole experiment.</summary>
    [Id(4)]
    public IReadOnlyList<ArmStatistics> Arms { get; init; } = [];

    /// <summary>The shadow comparisons by pair of versions.</summary>
    [Id(5)]
    public IReadOnlyList<ShadowTally> Shadows { get; init; } = [];

    /// <summary>The canary, if there is one.</summary>
    [Id(6)]
    public CanaryStatus? Canary { get; init; }

    /// <summary>The last 200 decisions across all experiments, newest first.</summary>
    [Id(7)]
    public IReadOnlyList<TrafficDecision> Decisions { get; init; } = [];

    /// <summary>The number of requests that the canary's new version has served in the current step; null if there is no canary.</summary>
    [Id(8)]
    public long? CanaryStepRequests { get; init; }
}
