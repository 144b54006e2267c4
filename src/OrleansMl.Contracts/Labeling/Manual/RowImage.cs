namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>The image that a row has in one of the dataset's image columns.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RowImage")]
public sealed record RowImage
{
    /// <summary>The column's name.</summary>
    [Id(0)]
    public required string Column { get; init; }

    /// <summary>The image's dimensions: height, width and number of channels.</summary>
    [Id(1)]
    public required IReadOnlyList<int> Shape { get; init; }

    /// <summary>The image's 8-bit pixel values in height × width × channels (HWC) layout, encoded as Base64.</summary>
    [Id(2)]
    public required string Pixels { get; init; }
}
