using System.ComponentModel;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The state that silos need, in addition to the policy, to route a model's requests.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrafficRouting")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TrafficRouting
{
    /// <summary>
    /// The traffic experiment's number. For example, experiment 5 is the one that started with revision 5 of the serving policy.
    /// </summary>
    [Id(0)]
    public required long Experiment { get; init; }

    /// <summary>The traffic policy to which this state belongs.</summary>
    [Id(1)]
    public required TrafficPolicy Policy { get; init; }

    /// <summary>The canary, if there is one.</summary>
    [Id(2)]
    public CanaryStatus? Canary { get; init; }

    /// <summary>The aggregated outcomes of each version, which a multi-armed bandit uses to route requests.</summary>
    [Id(3)]
    public IReadOnlyList<OutcomeTally> Outcomes { get; init; } = [];
}
