namespace OrleansMl.Contracts.Datasets;

/// <summary>How often a value of a column occurs.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ValueCount")]
public sealed record ValueCount
{
    /// <summary>The value as a string. Integers and booleans are formatted with the invariant culture.</summary>
    [Id(0)]
    public required string Value { get; init; }

    /// <summary>The number of rows with this value.</summary>
    [Id(1)]
    public required long Count { get; init; }
}
