using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Validation;

/// <summary>How far a column's values may be from those before: past any of these, where chance doesn't explain it, the column is an anomaly.</summary>
public sealed record DistanceLimits
{
    /// <summary>The largest difference of any one share.</summary>
    [Key(
        "The largest allowed change in the relative frequency of any one category or histogram bin.",
        Name = "l_infinity"
    )]
    [Range(0, 1)]
    public double LInfinity { get; init; } = 0.05;

    /// <summary>The Jensen-Shannon divergence to the base 2.</summary>
    [Key("Maximum Jensen-Shannon divergence (base 2).")]
    [Range(0, 1)]
    public double JensenShannon { get; init; } = 0.02;

    /// <summary>The population stability index.</summary>
    [Key("Maximum population stability index (PSI).")]
    [Range(0, 100)]
    public double Psi { get; init; } = 0.2;
}
