namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>An image of a row.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RowImage")]
public sealed record RowImage
{
    /// <summary>The column's name.</summary>
    [Id(0)]
    public required string Column { get; init; }

    /// <summary>Height, width and channels.</summary>
    [Id(1)]
    public required IReadOnlyList<int> Shape { get; init; }

    /// <summary>The 8-bit pixels in height, width, channels order, in Base64.</summary>
    [Id(2)]
    public required string Pixels { get; init; }
}
