using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Federated;

/// <summary>Adaptive clipping: moves the clipping norm towards a quantile of the update norms.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AdaptiveClipSpec")]
public sealed record AdaptiveClipSpec
{
    /// <summary>The target fraction of unclipped updates, above 0 and below 1.</summary>
    [Id(0)]
    [Key("The target fraction of unclipped updates.")]
    [Range(0, 1, Above = true, Below = true)]
    public double Quantile { get; init; } = 0.5;

    /// <summary>
    /// The rate at which the clipping norm adapts. A higher rate changes the norm faster. After each round, the norm is multiplied by
    /// exp(rate × gap). The gap is the target fraction of unclipped updates minus the observed fraction.
    /// </summary>
    [Id(1)]
    [Key("The rate at which the clipping norm (clip) adapts.")]
    [Range(0, 10, Above = true)]
    public double Rate { get; init; } = 0.2;

    /// <summary>
    /// The standard deviation of the noise that is added to the count of unclipped updates. A value of 0 sets the standard deviation to
    /// 1/20 of the cohort size.
    /// </summary>
    [Id(2)]
    [Key(
        "Standard deviation of the noise added to the count of unclipped updates. If set to 0, the standard deviation is 1/20 of the cohort size."
    )]
    [Range(0, 1_000_000)]
    public double CountNoise { get; init; }
}
