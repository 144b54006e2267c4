using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Grains.Serving.Traffic;

/// <summary>What a comparison needs of an experiment, apart from the outcomes, which are in the database.</summary>
[GenerateSerializer]
[Alias("oml.ExperimentResults")]
internal sealed record ExperimentResults
{
    [Id(0)]
    public long Experiment { get; init; }

    /// <summary>Null while the experiment is running.</summary>
    [Id(1)]
    public DateTimeOffset? EndedAt { get; init; }

    [Id(2)]
    public OutcomeKind Outcome { get; init; }

    /// <summary>Request statistics, without latency histograms.</summary>
    [Id(3)]
    public IReadOnlyList<ArmTally> Arms { get; init; } = [];

    [Id(4)]
    public CanaryStatus? Canary { get; init; }

    /// <summary>The metric that the canary named; null for the task's main metric.</summary>
    [Id(5)]
    public string? QualityMetric { get; init; }
}
