namespace OrleansMl.Contracts.Labeling;

/// <summary>Two labeling functions that agree more often than independent functions would.</summary>
public sealed record CorrelatedFunctions
{
    /// <summary>The name of the first function in the pair.</summary>
    public required string First { get; init; }

    /// <summary>The name of the second function in the pair.</summary>
    public required string Second { get; init; }

    /// <summary>The correlation between the two labeling functions' votes, where 1 means that their votes are identical.</summary>
    public required double Correlation { get; init; }
}
