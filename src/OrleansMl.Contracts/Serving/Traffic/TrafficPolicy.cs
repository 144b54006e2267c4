using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>
/// Routes the requests that specify no version. A policy can have a fixed split, a canary or a bandit, but only one of the three. A shadow
/// version can be added to any policy. By default, requests go to the <c>champion</c>, or to the latest version if there is no champion.
/// Changing this section starts a new experiment with its counters at zero.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrafficPolicy")]
public sealed record TrafficPolicy
{
    /// <summary>Fixed traffic shares; empty for no split.</summary>
    /// <value>0 to 32 shares.</value>
    [Id(0)]
    public IReadOnlyList<TrafficShare> Split { get; init; } = [];

    /// <summary>Aliases whose requests are also subject to this policy. Other aliases, version numbers and <c>latest</c> always resolve directly.</summary>
    /// <value>The default is none; at most 64.</value>
    [Id(1)]
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>A version that receives copies of some requests, for comparison only.</summary>
    [Id(2)]
    public ShadowPolicy? Shadow { get; init; }

    /// <summary>A new version that receives a growing share of traffic and is rolled back if it performs worse.</summary>
    [Id(3)]
    public CanaryPolicy? Canary { get; init; }

    /// <summary>Versions that compete for traffic based on the outcomes of their predictions.</summary>
    [Id(4)]
    public BanditPolicy? Bandit { get; init; }

    /// <summary>The type of a prediction's outcome.</summary>
    /// <value>The default is <see cref="OutcomeKind.Binary"/>.</value>
    [Id(5)]
    public OutcomeKind Outcome { get; init; }

    /// <summary>The number of seconds after a prediction during which its outcome is accepted; later outcomes are rejected. Outcome IDs are retained for the same period.</summary>
    /// <value>The default is 604,800, a week; from 1 to 31,536,000.</value>
    [Id(6)]
    [Range(1, 31_536_000)]
    public double FeedbackWindowSeconds { get; init; } = 604_800;
}
