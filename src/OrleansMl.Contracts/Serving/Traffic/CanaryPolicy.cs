using System.Text.Json.Serialization;
using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>
/// The settings of a canary rollout, in which a new version gradually takes over the traffic of an alias such as <c>champion</c>. Each step of the
/// rollout lasts at least <see cref="HoldSeconds"/> and needs at least <see cref="MinRequests"/> requests. After the last step of the
/// rollout, the alias moves to the new version. As soon as the new version breaches a threshold on errors, latency or quality, all
/// traffic returns to the old version.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.CanaryPolicy")]
public sealed record CanaryPolicy
{
    /// <summary>
    /// The new version: a number, an alias or <c>latest</c>. An alias or <c>latest</c> is resolved only once, when the canary
    /// starts.
    /// </summary>
    [Id(0)]
    public required string Version { get; init; }

    /// <summary>The alias of the version to replace. The alias moves to the new version when the canary is promoted.</summary>
    /// <value>The default is <c>champion</c>.</value>
    [Id(1)]
    public string Alias { get; init; } = "champion";

    /// <summary>The fraction of requests that the new version receives in each step of the rollout, in increasing order.</summary>
    /// <value>The default is 0.01, 0.1, 0.5, 1. List 1 to 20 steps, each above 0 and at most 1.</value>
    [Id(2)]
    public IReadOnlyList<double> Steps { get; init; } = [0.01, 0.1, 0.5, 1];

    /// <summary>The minimum duration of a step in seconds.</summary>
    /// <value>The default is 600. Must be from 0 to 2,592,000.</value>
    [Id(3)]
    [Range(0, 2_592_000)]
    public double HoldSeconds { get; init; } = 600;

    /// <summary>
    /// The minimum number of requests that the new version must serve in each canary step. Only then are its error rate and latency
    /// evaluated.
    /// </summary>
    /// <value>The default is 200. Must be from 1 to 1,000,000,000.</value>
    [Id(4)]
    [Range(1, 1e9)]
    public long MinRequests { get; init; } = 200;

    /// <summary>The maximum error rate of the new version.</summary>
    /// <value>The default is 0.05. Must be from 0 to 1.</value>
    [Id(5)]
    [Range(0, 1)]
    public double MaxErrorRate { get; init; } = 0.05;

    /// <summary>The maximum amount by which the new version's error rate may exceed the old version's, or null for no limit.</summary>
    /// <value>The default is null. If set, the value must be from 0 to 1.</value>
    [Id(6)]
    [Range(0, 1)]
    public double? MaxErrorIncrease { get; init; }

    /// <summary>The latency percentile at which the new and old versions are compared, as a fraction from 0.5 to 0.999.</summary>
    /// <value>The default is 0.95.</value>
    [Id(7)]
    [Range(0.5, 0.999)]
    public double LatencyPercentile { get; init; } = 0.95;

    /// <summary>How many times slower the new version may be than the old one, at the configured latency percentile. Null means no limit.</summary>
    /// <value>The default is 1.5. Must be above 0.</value>
    [Id(8)]
    [Range(0, 1e6, Above = true)]
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public double? MaxLatencyRatio { get; init; } = 1.5;

    /// <summary>
    /// How much worse the new version may be than the old one, as an absolute difference in the mean outcome (reward) or in
    /// <see cref="QualityMetric"/>. Null means no limit.
    /// </summary>
    /// <value>The default is null. If set, the value must be at least 0.</value>
    [Id(9)]
    [Range(0, double.PositiveInfinity)]
    public double? MaxQualityDrop { get; init; }

    /// <summary>
    /// How many outcomes must be reported for each version before the canary compares their quality. If <see cref="MaxQualityDrop"/> is
    /// set, each canary step waits until both versions have enough outcomes. <see cref="MaxWaitSeconds"/> limits this wait.
    /// </summary>
    /// <value>The default is 100. Must be from 1 to 1,000,000,000.</value>
    [Id(10)]
    [Range(1, 1e9)]
    public long MinFeedback { get; init; } = 100;

    /// <summary>
    /// The number of seconds for which the new version is monitored after its promotion. If the new version breaches a threshold
    /// during the monitoring period, the alias moves back to the old version.
    /// </summary>
    /// <value>The default is 0, which disables monitoring after promotion. The maximum is 2,592,000.</value>
    [Id(11)]
    [Range(0, 2_592_000)]
    public double WatchSeconds { get; init; }

    /// <summary>
    /// The maximum number of seconds that a canary step waits for enough requests and outcomes. When the wait times out, the step is
    /// evaluated on the data received so far. This happens even if there is no data at all. If the maximum is null, a step waits indefinitely.
    /// </summary>
    /// <value>The default is null. If set, the value must be from 0 to 2,592,000.</value>
    [Id(12)]
    [Range(0, 2_592_000)]
    public double? MaxWaitSeconds { get; init; }

    /// <summary>The metric on ground truth that <see cref="MaxQualityDrop"/> limits, such as <c>recall</c> or <c>rmse</c>.</summary>
    /// <value>The default is the mean outcome if enough values were reported, and otherwise the task's main metric.</value>
    [Id(13)]
    public string? QualityMetric { get; init; }
}
