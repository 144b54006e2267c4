using OrleansMl.Contracts;
using static System.FormattableString;

namespace OrleansMl.Updates.Images;

/// <summary>A resize followed by a center crop. By default, the whole image is stretched to the result's size.</summary>
/// <param name="Height">The result's height in pixels.</param>
/// <param name="Width">The result's width in pixels.</param>
public sealed record ImageResize(int Height, int Width)
{
    /// <summary>The upper limit of every size.</summary>
    public const int MaxSide = 4096;

    /// <summary>The length of the shorter side before the crop. Setting it preserves the aspect ratio.</summary>
    public int? ShortestEdge { get; init; }

    /// <summary>The height before the crop, unless <see cref="ShortestEdge"/> is set.</summary>
    public int? ResizeHeight { get; init; }

    /// <summary>The width before the crop, unless <see cref="ShortestEdge"/> is set.</summary>
    public int? ResizeWidth { get; init; }

    /// <summary>3 for RGB, or 1 for grayscale.</summary>
    public int Channels { get; init; } = 3;

    /// <summary>The interpolation.</summary>
    public ResizeFilter Filter { get; init; }

    /// <summary>Returns the number of bytes in one result.</summary>
    public int Length() => Height * Width * Channels;

    /// <summary>Throws an <see cref="InvalidInputException"/> if the sizes are out of range or inconsistent.</summary>
    public void Validate()
    {
        if (Channels is not (1 or 3))
            throw new InvalidInputException(
                Invariant($"the image input has {Channels} channels, expected 1 or 3.")
            );

        var (height, width) = SizeBeforeCrop(1, 1);
        if (
            Math.Min(Height, Width) < 1
            || Math.Max(height, width) > MaxSide
            || Height > height
            || Width > width
        )
            throw new InvalidInputException(
                Invariant(
                    $"images are resized to {height} × {width} and cropped to {Height} × {Width} pixels, expected sizes from 1 to {MaxSide:N0} and a crop that fits into the resized image."
                )
            );
    }

    /// <summary>Returns the size of an image before the crop, rounded down as in torchvision and transformers.</summary>
    public (long Height, long Width) SizeBeforeCrop(long height, long width)
    {
        if (ShortestEdge is not { } edge)
            return (ResizeHeight ?? Height, ResizeWidth ?? Width);

        return height <= width ? (edge, edge * width / height) : (edge * height / width, edge);
    }
}
