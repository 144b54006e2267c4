using static System.FormattableString;

namespace OrleansMl.Devices;

/// <summary>An upright image of any size, as the value of an example's column. The device resizes it for the model.</summary>
public sealed class DecodedImage
{
    /// <summary>Wraps pixels without copying them.</summary>
    /// <param name="pixels">Rows from top to bottom, without padding. Each pixel is gray, RGB or RGBA (not premultiplied), one byte per channel.</param>
    /// <param name="width">The width in pixels.</param>
    /// <param name="height">The height in pixels.</param>
    /// <exception cref="ArgumentException">There are not 1, 3 or 4 bytes per pixel.</exception>
    public DecodedImage(ReadOnlyMemory<byte> pixels, int width, int height)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(width);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(height);
        var (channels, remainder) = Math.DivRem(pixels.Length, (long)width * height);
        if (remainder != 0 || channels is not (1 or 3 or 4))
            throw new ArgumentException(
                Invariant(
                    $"Expected 1, 3 or 4 bytes for each of {width} × {height} pixels, got {pixels.Length} bytes."
                ),
                nameof(pixels)
            );

        Pixels = pixels;
        Width = width;
        Height = height;
        Channels = (int)channels;
    }

    /// <summary>The pixels, with the shape [height, width, channels].</summary>
    public ReadOnlyMemory<byte> Pixels { get; }

    /// <summary>The width in pixels.</summary>
    public int Width { get; }

    /// <summary>The height in pixels.</summary>
    public int Height { get; }

    /// <summary>1 for gray, 3 for RGB, or 4 for RGBA.</summary>
    public int Channels { get; }

    /// <summary>Whether the model's resize and crop have already been applied.</summary>
    internal bool IsResized { get; init; }
}
