using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Validation;

/// <summary>Drift limits. A column is anomalous if it exceeds any of them and the difference is statistically significant.</summary>
public sealed record DistanceLimits
{
    private readonly double? _lInfinity;
    private readonly double? _jensenShannon;
    private readonly double? _psi;

    /// <summary>The maximum change in any one relative frequency.</summary>
    [Key(
        "The largest allowed change in the relative frequency of any one category or histogram bin.",
        Name = "l_infinity"
    )]
    [Range(0, 1)]
    public double LInfinity
    {
        get => _lInfinity ?? 0.05;
        init => _lInfinity = value;
    }

    /// <summary>The Jensen-Shannon divergence to the base 2.</summary>
    [Key("Maximum Jensen-Shannon divergence (base 2).")]
    [Range(0, 1)]
    public double JensenShannon
    {
        get => _jensenShannon ?? 0.02;
        init => _jensenShannon = value;
    }

    /// <summary>The population stability index.</summary>
    [Key("Maximum population stability index (PSI).")]
    [Range(0, 100)]
    public double Psi
    {
        get => _psi ?? 0.2;
        init => _psi = value;
    }

    /// <summary>Whether the document sets <see cref="JensenShannon"/>.</summary>
    internal bool IsJensenShannonWritten => _jensenShannon is not null;

    /// <summary>Returns a limit that the distance exceeds, or null. Limits that the document sets come first, because they block.</summary>
    internal (string Measure, double Figure, double Limit, bool IsWritten)? FindExceeded(
        ColumnDistance distance
    )
    {
        (string Measure, double Figure, double Limit, bool IsWritten)[] measures =
        [
            ("L∞", distance.LInfinity, LInfinity, _lInfinity is not null),
            (
                "Jensen-Shannon divergence",
                distance.JensenShannonDivergence,
                JensenShannon,
                IsJensenShannonWritten
            ),
            ("PSI", distance.Psi, Psi, _psi is not null),
        ];
        var exceeded = Array.FindAll(measures, measure => measure.Figure > measure.Limit);
        return exceeded.Length == 0 ? null : exceeded.MaxBy(measure => measure.IsWritten);
    }
}
