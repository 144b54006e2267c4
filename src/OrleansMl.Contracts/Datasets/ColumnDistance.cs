namespace OrleansMl.Contracts.Datasets;

/// <summary>The distance between a column's current and previous distributions.</summary>
public sealed record ColumnDistance
{
    /// <summary>The column.</summary>
    public required string Column { get; init; }

    /// <summary>The largest change in the relative frequency of any category or bin, from 0 to 1.</summary>
    public required double LInfinity { get; init; }

    /// <summary>The base-2 Jensen-Shannon divergence between the column's current and previous distributions, from 0 (identical) to 1.</summary>
    public required double JensenShannonDivergence { get; init; }

    /// <summary>The population stability index (PSI), which is 0 for identical distributions.</summary>
    public required double Psi { get; init; }
}
