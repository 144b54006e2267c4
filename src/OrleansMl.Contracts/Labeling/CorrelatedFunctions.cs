namespace OrleansMl.Contracts.Labeling;

/// <summary>Two labeling functions that agree more often than independent functions would.</summary>
public sealed record CorrelatedFunctions
{
    /// <summary>The name of one function.</summary>
    public required string First { get; init; }

    /// <summary>The name of the other function.</summary>
    public required string Second { get; init; }

    /// <summary>The strength of the dependence, up to 1.</summary>
    public required double Correlation { get; init; }
}
