using OrleansMl.Contracts.Documents;

namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>The keys of a job's <c>aggregation</c>.</summary>
internal sealed record AggregationParameters
{
    [Key("How updates are aggregated.")]
    [Words(
        RobustRules.Mean,
        Median.Name,
        TrimmedMean.Name,
        Krum.Name,
        Krum.SeveralName,
        Bulyan.Name,
        GeometricMedian.Name
    )]
    public string Rule { get; init; } = RobustRules.Mean;

    [Key(
        "The fraction of extreme values to drop before averaging. For example, 0.1 drops the highest 10% and the lowest 10%.",
        For = TrimmedMean.Name
    )]
    [Range(0, 0.5, Below = true)]
    public double Share { get; init; } = 0.1;

    [Key(
        "Number of Byzantine (arbitrary) updates tolerated per round.",
        For = $"{Krum.Name} {Krum.SeveralName} {Bulyan.Name}",
        Required = true
    )]
    [Range(0, 1_000_000)]
    public int Byzantine { get; init; }

    [Key("Number of updates that are averaged.", For = Krum.SeveralName, Required = true)]
    [Range(1, 1_000_000)]
    public int Keep { get; init; }
}
