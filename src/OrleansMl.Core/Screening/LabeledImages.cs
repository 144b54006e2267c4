namespace OrleansMl.Core.Screening;

/// <summary>The images of one column, with their labels.</summary>
/// <param name="Height">The height in pixels.</param>
/// <param name="Width">The width in pixels.</param>
/// <param name="Channels">The number of channels.</param>
/// <param name="Pixels">Returns a row's values, in height, width, channel order.</param>
/// <param name="Labels">Each row's class.</param>
/// <param name="Classes">The number of classes.</param>
public sealed record LabeledImages(
    int Height,
    int Width,
    int Channels,
    Func<int, ReadOnlySpan<byte>> Pixels,
    int[] Labels,
    int Classes
)
{
    /// <summary>The number of values per image.</summary>
    public int Size => Height * Width * Channels;
}
