using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>
/// The settings for routing requests that specify no model version. A traffic policy can have a fixed traffic split, a canary rollout
/// or a multi-armed bandit, but only one of the three. A shadow version can be added to any traffic policy. By default, requests go
/// to the version with the alias <c>champion</c>, or to the latest version if there is no champion. Changing the traffic policy
/// starts a new traffic experiment, whose request and outcome counters begin at zero.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrafficPolicy")]
public sealed record TrafficPolicy
{
    /// <summary>The fixed share of traffic for each version, or an empty list if traffic is not split.</summary>
    /// <value>0 to 32 shares.</value>
    [Id(0)]
    public IReadOnlyList<TrafficShare> Split { get; init; } = [];

    /// <summary>
    /// The aliases that this policy also applies to. A request for one of them is routed as if it specified no version. A request for a version
    /// number, for <c>latest</c> or for an unlisted alias always bypasses the traffic policy.
    /// </summary>
    /// <value>The default is none. List at most 64 aliases.</value>
    [Id(1)]
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>A version that receives copies of some requests, for comparison only.</summary>
    [Id(2)]
    public ShadowPolicy? Shadow { get; init; }

    /// <summary>A new version that receives a growing share of traffic and is rolled back if it performs worse.</summary>
    [Id(3)]
    public CanaryPolicy? Canary { get; init; }

    /// <summary>
    /// The settings of a multi-armed bandit, in which versions compete for traffic based on the outcomes of their predictions.
    /// </summary>
    [Id(4)]
    public BanditPolicy? Bandit { get; init; }

    /// <summary>The type of a prediction's outcome.</summary>
    /// <value>The default is <see cref="OutcomeKind.Binary"/>.</value>
    [Id(5)]
    public OutcomeKind Outcome { get; init; }

    /// <summary>
    /// How long callers have to report the outcome of a prediction, in seconds. Later outcomes are rejected. Outcome IDs are
    /// retained for the length of the feedback window, so that duplicates can be detected.
    /// </summary>
    /// <value>The default is 604,800, a week; ground truth is then accepted for 60 days. Must be from 1 to 31,536,000.</value>
    [Id(6)]
    [Range(1, 31_536_000)]
    public double FeedbackWindowSeconds { get; init; } = 604_800;
}
