using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>
/// A gradual rollout in which a new version replaces the version behind an alias. Each step lasts at least <see cref="HoldSeconds"/>
/// and needs <see cref="MinRequests"/> requests; after the last step, the alias moves to the new version. As soon as a threshold is
/// breached, all traffic returns to the old version.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.CanaryPolicy")]
public sealed record CanaryPolicy
{
    /// <summary>The new version: a number, an alias or <c>latest</c>. It is resolved once, when the canary starts.</summary>
    [Id(0)]
    public required string Version { get; init; }

    /// <summary>The alias of the version to replace. It moves to the new version on promotion.</summary>
    /// <value>The default is <c>champion</c>.</value>
    [Id(1)]
    public string Alias { get; init; } = "champion";

    /// <summary>The new version's fraction of requests in each step, in increasing order.</summary>
    /// <value>The default is 0.01, 0.1, 0.5, 1; 1 to 20 steps, each above 0 and at most 1.</value>
    [Id(2)]
    public IReadOnlyList<double> Steps { get; init; } = [0.01, 0.1, 0.5, 1];

    /// <summary>The minimum duration of a step in seconds.</summary>
    /// <value>The default is 600; from 0 to 2,592,000.</value>
    [Id(3)]
    [Range(0, 2_592_000)]
    public double HoldSeconds { get; init; } = 600;

    /// <summary>The minimum number of requests that the new version must serve in a step before its error rate and latency are evaluated.</summary>
    /// <value>The default is 200; from 1 to 1,000,000,000.</value>
    [Id(4)]
    [Range(1, 1e9)]
    public long MinRequests { get; init; } = 200;

    /// <summary>The maximum error rate of the new version.</summary>
    /// <value>The default is 0.05; from 0 to 1.</value>
    [Id(5)]
    [Range(0, 1)]
    public double MaxErrorRate { get; init; } = 0.05;

    /// <summary>The maximum amount by which the new version's error rate may exceed the old version's; null for no limit.</summary>
    /// <value>The default is null; from 0 to 1.</value>
    [Id(6)]
    [Range(0, 1)]
    public double? MaxErrorIncrease { get; init; }

    /// <summary>The percentile of the latency that is compared, 0.5 to 0.999.</summary>
    /// <value>The default is 0.95.</value>
    [Id(7)]
    [Range(0.5, 0.999)]
    public double LatencyPercentile { get; init; } = 0.95;

    /// <summary>The maximum ratio of the new version's latency percentile to the old version's; null for no limit.</summary>
    /// <value>The default is 1.5; above 0.</value>
    [Id(8)]
    [Range(0, 1e6, Above = true)]
    public double? MaxLatencyRatio { get; init; } = 1.5;

    /// <summary>The maximum amount by which the new version's mean outcome may fall below the old version's, in the outcome's unit; null for no limit.</summary>
    /// <value>The default is null; from 0.</value>
    [Id(9)]
    [Range(0, double.PositiveInfinity)]
    public double? MaxQualityDrop { get; init; }

    /// <summary>The number of outcomes that each version needs before their mean outcomes are compared. If <see cref="MaxQualityDrop"/> is set, a step waits for this many outcomes, up to <see cref="MaxWaitSeconds"/>.</summary>
    /// <value>The default is 100; from 1 to 1,000,000,000.</value>
    [Id(10)]
    [Range(1, 1e9)]
    public long MinFeedback { get; init; } = 100;

    /// <summary>The number of seconds for which the new version is monitored after the alias has moved. A breached threshold moves the alias back.</summary>
    /// <value>The default is 0, which disables this period; at most 2,592,000.</value>
    [Id(11)]
    [Range(0, 2_592_000)]
    public double WatchSeconds { get; init; }

    /// <summary>
    /// The maximum number of seconds that a step waits for enough requests and outcomes. After this timeout, the step is evaluated on
    /// the data received so far, even if there is none. Null waits indefinitely.
    /// </summary>
    /// <value>The default is null; from 0 to 2,592,000.</value>
    [Id(12)]
    [Range(0, 2_592_000)]
    public double? MaxWaitSeconds { get; init; }
}
