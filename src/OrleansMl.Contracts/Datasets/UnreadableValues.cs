namespace OrleansMl.Contracts.Datasets;

/// <summary>Values that could not be converted to the type of their column.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UnreadableValues")]
public sealed record UnreadableValues
{
    /// <summary>The column.</summary>
    [Id(0)]
    public required string Column { get; init; }

    /// <summary>The number of values that could not be converted.</summary>
    [Id(1)]
    public required long Count { get; init; }

    /// <summary>The first value that could not be converted, written as JSON and shortened to 40 characters.</summary>
    [Id(2)]
    public required string Example { get; init; }
}
