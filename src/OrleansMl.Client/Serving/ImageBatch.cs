using static System.FormattableString;

namespace OrleansMl.Client.Serving;

/// <summary>A batch of images to classify, as 8-bit pixels with the shape [image, height, width, channel]. The image dimensions must match the model's signature.</summary>
public readonly struct ImageBatch
{
    /// <summary>Creates a batch from images that are stored consecutively in one buffer.</summary>
    /// <param name="pixels">The pixels of all images. Do not modify the pixels until the prediction call completes.</param>
    /// <param name="count">The number of images, at least 1. The number of pixels must be a multiple of the number of images.</param>
    /// <exception cref="ArgumentException">The pixels cannot be divided evenly among the images.</exception>
    public ImageBatch(ReadOnlyMemory<byte> pixels, int count)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        if (pixels.Length == 0 || pixels.Length % count != 0)
            throw new ArgumentException(
                Invariant(
                    $"{pixels.Length} pixels can't be divided into {count} images of equal size."
                ),
                nameof(pixels)
            );
        Pixels = pixels;
        Count = count;
    }

    /// <summary>The pixels of all images.</summary>
    public ReadOnlyMemory<byte> Pixels { get; }

    /// <summary>The number of images.</summary>
    public int Count { get; }

    /// <summary>Creates a batch by copying images of equal size.</summary>
    /// <exception cref="ArgumentException">No images were given, or the images differ in size.</exception>
    public static ImageBatch Of(params IReadOnlyList<ReadOnlyMemory<byte>> images)
    {
        ArgumentNullException.ThrowIfNull(images);
        if (images.Count == 0)
            throw new ArgumentException("a batch needs at least one image.", nameof(images));
        var size = images[0].Length;
        var pixels = new byte[(long)size * images.Count];
        for (var i = 0; i < images.Count; i++)
        {
            if (images[i].Length != size)
                throw new ArgumentException(
                    Invariant(
                        $"image {i} has {images[i].Length} pixels, but the preceding images have {size}."
                    ),
                    nameof(images)
                );
            images[i].CopyTo(pixels.AsMemory(i * size));
        }
        return new ImageBatch(pixels, images.Count);
    }

    /// <summary>Returns the pixels with the shape [image, channel, height, width].</summary>
    internal ReadOnlyMemory<byte> ToChannelsFirst(int channels)
    {
        var source = Pixels.Span;
        var planes = new byte[source.Length];
        var size = source.Length / Count;
        for (var i = 0; i < source.Length; i++)
        {
            var (pixel, channel) = Math.DivRem(i % size, channels);
            planes[i - (i % size) + (channel * (size / channels)) + pixel] = source[i];
        }
        return planes;
    }
}
