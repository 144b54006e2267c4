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
    /// The rate at which the clipping norm adapts. A higher rate changes the norm faster. After each round, the server observes what fraction of the updates needed no clipping.
    /// It then multiplies the norm by exp(rate × (target fraction − observed fraction)).
    /// </summary>
    [Id(1)]
    [Key("The rate at which the clipping norm (clip) adapts.")]
    [Range(0, 10, Above = true)]
    public double Rate { get; init; } = 0.2;

    /// <summary>
    /// Adaptive clipping counts the updates that needed no clipping, and adds noise to that count. This value is the standard deviation
    /// of the noise. Set it to 0 to use 1/20 of the cohort size.
    /// </summary>
    [Id(2)]
    [Key(
        "Adaptive clipping counts the updates that needed no clipping, and adds noise to that count. This value is the standard deviation of the noise. Set it to 0 to use 1/20 of the cohort size."
    )]
    [Range(0, 1_000_000)]
    public double CountNoise { get; init; }
}
