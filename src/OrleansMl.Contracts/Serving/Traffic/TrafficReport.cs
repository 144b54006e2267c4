using System.ComponentModel;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>A silo's traffic counters for a model since its last accepted report.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrafficReport")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TrafficReport
{
    /// <summary>The ID of the reporting silo process, which changes each time the silo starts.</summary>
    [Id(0)]
    public required string Source { get; init; }

    /// <summary>
    /// The report's sequence number. Each process numbers its reports from 1, separately for each model. A report with a sequence number
    /// that was already received is ignored.
    /// </summary>
    [Id(1)]
    public required long Sequence { get; init; }

    /// <summary>
    /// The traffic experiment that the counters belong to. For example, experiment 5 is the one that started with revision 5 of the
    /// serving policy.
    /// </summary>
    [Id(2)]
    public required long Experiment { get; init; }

    /// <summary>The step of the canary rollout that this report covers, or 0 if there is no canary.</summary>
    [Id(3)]
    public int Step { get; init; }

    /// <summary>The request counters by version.</summary>
    [Id(4)]
    public IReadOnlyList<ArmTally> Arms { get; init; } = [];

    /// <summary>
    /// The comparisons between live and shadow predictions, with one entry for each pair of live version and shadow version.
    /// </summary>
    [Id(5)]
    public IReadOnlyList<ShadowStatistics> Shadows { get; init; } = [];
}
