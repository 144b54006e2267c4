namespace OrleansMl.Contracts.Datasets;

/// <summary>Values that could not be converted to the type of their column.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UnreadableValues")]
public sealed record UnreadableValues
{
    /// <summary>The column.</summary>
    [Id(0)]
    public required string Column { get; init; }

    /// <summary>The number of values.</summary>
    [Id(1)]
    public required long Count { get; init; }

    /// <summary>The first of the values as JSON, shortened to 40 characters.</summary>
    [Id(2)]
    public required string Example { get; init; }
}
