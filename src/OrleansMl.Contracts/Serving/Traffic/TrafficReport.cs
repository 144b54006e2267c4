namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>A silo's traffic counters for a model since its last accepted report.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrafficReport")]
public sealed record TrafficReport
{
    /// <summary>The reporting process, unique to each start of a silo.</summary>
    [Id(0)]
    public required string Source { get; init; }

    /// <summary>The sequence number of the source's reports for this model, from 1. A report with a sequence number that was already received is ignored.</summary>
    [Id(1)]
    public required long Sequence { get; init; }

    /// <summary>The traffic experiment that the counters belong to. An experiment's number is the revision of the serving policy that started it.</summary>
    [Id(2)]
    public required long Experiment { get; init; }

    /// <summary>The canary step during which the requests were counted; 0 if there is no canary.</summary>
    [Id(3)]
    public int Step { get; init; }

    /// <summary>The request counters by version.</summary>
    [Id(4)]
    public IReadOnlyList<ArmTally> Arms { get; init; } = [];

    /// <summary>The shadow comparisons by pair of versions.</summary>
    [Id(5)]
    public IReadOnlyList<ShadowTally> Shadows { get; init; } = [];
}
