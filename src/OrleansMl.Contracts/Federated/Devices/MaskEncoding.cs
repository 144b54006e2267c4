namespace OrleansMl.Contracts.Federated;

/// <summary>
/// How a segmentation mask becomes a class index per pixel. The mask must have the size of its image. It is stretched to the graph's size by
/// nearest neighbor: pixel i of m comes from pixel ⌊(2i + 1) × n / 2m⌋ of n.
/// </summary>
public sealed record MaskEncoding
{
    /// <summary>The class index of the pixels that the loss and the metrics ignore, and also the most classes.</summary>
    public const int IgnoredClass = 255;

    /// <summary>The column with the mask's image.</summary>
    public required string Image { get; init; }

    /// <summary>The mask value of each class, from 0 to 255.</summary>
    public required IReadOnlyList<int> Values { get; init; }

    /// <summary>The mask value that becomes <see cref="IgnoredClass"/>, or null. Any other value is an error.</summary>
    public int? IgnoreIndex { get; init; }

    /// <summary>True if there are two classes, and every value that is neither the first class's nor ignored belongs to the second.</summary>
    public bool? MergesInstances { get; init; }
}
