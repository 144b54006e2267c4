namespace OrleansMl.Contracts.Datasets;

/// <summary>The distance between a column's current and previous distributions.</summary>
public sealed record ColumnDistance
{
    /// <summary>The column.</summary>
    public required string Column { get; init; }

    /// <summary>The largest difference in the relative frequency of any category or bin, 0 to 1.</summary>
    public required double LInfinity { get; init; }

    /// <summary>The base-2 Jensen-Shannon divergence, from 0 (identical) to 1.</summary>
    public required double JensenShannonDivergence { get; init; }

    /// <summary>The population stability index; 0 for identical distributions.</summary>
    public required double Psi { get; init; }
}
