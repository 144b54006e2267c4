using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The request and outcome statistics of one model version in a traffic experiment, such as an A/B test.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ArmStatistics")]
public sealed record ArmStatistics
{
    /// <summary>The version.</summary>
    [Id(0)]
    public required int Version { get; init; }

    /// <summary>The number of successful and failed requests.</summary>
    [Id(1)]
    public long Requests { get; init; }

    /// <summary>The number of failed requests.</summary>
    [Id(2)]
    public long Errors { get; init; }

    /// <summary>The mean latency of successful requests in seconds, or null if no request succeeded.</summary>
    [Id(3)]
    public double? MeanSeconds { get; init; }

    /// <summary>The median latency in seconds, accurate to 10%.</summary>
    [Id(4)]
    public double? P50Seconds { get; init; }

    /// <summary>The 95th-percentile latency in seconds, accurate to 10%.</summary>
    [Id(5)]
    public double? P95Seconds { get; init; }

    /// <summary>The 99th-percentile latency in seconds, accurate to 10%.</summary>
    [Id(6)]
    public double? P99Seconds { get; init; }

    /// <summary>The number of outcomes reported for the version's predictions.</summary>
    [Id(7)]
    public long Outcomes { get; init; }

    /// <summary>The mean of the outcomes reported for the version's predictions, or null if no outcome was reported.</summary>
    [Id(8)]
    public double? MeanOutcome { get; init; }

    /// <summary>
    /// Under a multi-armed bandit policy, the probability that this version has the highest mean outcome, accurate to 1%.
    /// </summary>
    [Id(9)]
    public double? BestProbability { get; init; }

    /// <summary>The number of the version's rows that were joined with ground truth, or null if there are none.</summary>
    [Id(10)]
    public long? GroundTruthOutcomes { get; init; }

    /// <summary>The metric by which versions are compared on that ground truth, or null while it is undefined.</summary>
    [Id(11)]
    public LiveMetric? Quality { get; init; }
}
