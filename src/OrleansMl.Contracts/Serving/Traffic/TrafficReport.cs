namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>A silo's traffic counters for a model since its last accepted report.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrafficReport")]
public sealed record TrafficReport
{
    /// <summary>The ID of the reporting silo process, which changes each time the silo starts.</summary>
    [Id(0)]
    public required string Source { get; init; }

    /// <summary>
    /// The report's sequence number, counted from 1 for each reporting process and model. A report with a sequence number that was
    /// already received is ignored.
    /// </summary>
    [Id(1)]
    public required long Sequence { get; init; }

    /// <summary>
    /// The traffic experiment that the counters belong to. Experiment numbers match the revisions of the serving policy: if revision 5
    /// starts an experiment, it is experiment 5.
    /// </summary>
    [Id(2)]
    public required long Experiment { get; init; }

    /// <summary>The canary step during which the requests were counted, or 0 if there is no canary.</summary>
    [Id(3)]
    public int Step { get; init; }

    /// <summary>The request counters by version.</summary>
    [Id(4)]
    public IReadOnlyList<ArmTally> Arms { get; init; } = [];

    /// <summary>
    /// The comparisons between live and shadow predictions, with one entry for each pair of live version and shadow version.
    /// </summary>
    [Id(5)]
    public IReadOnlyList<ShadowTally> Shadows { get; init; } = [];
}
