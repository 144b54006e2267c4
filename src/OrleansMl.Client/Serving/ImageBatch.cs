namespace OrleansMl.Client.Serving;

/// <summary>Images to classify: 8-bit pixels in the order image, height, width, channel, matching the model's signature.</summary>
public readonly struct ImageBatch
{
    /// <summary>Creates a batch from contiguous images.</summary>
    /// <param name="pixels">All pixels; the memory must not change until the call is done.</param>
    /// <param name="count">The number of images, at least 1; it must divide the number of pixels.</param>
    /// <exception cref="ArgumentException">The pixels cannot be divided evenly among the images.</exception>
    public ImageBatch(ReadOnlyMemory<byte> pixels, int count)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        if (pixels.Length == 0 || pixels.Length % count != 0)
            throw new ArgumentException(
                $"{pixels.Length} pixels can't be divided into {count} images of equal size.",
                nameof(pixels)
            );
        Pixels = pixels;
        Count = count;
    }

    /// <summary>All pixels.</summary>
    public ReadOnlyMemory<byte> Pixels { get; }

    /// <summary>The number of images.</summary>
    public int Count { get; }

    /// <summary>Creates a batch by copying images of equal size.</summary>
    /// <exception cref="ArgumentException">There are none, or their sizes differ.</exception>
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
                    $"image {i} has {images[i].Length} pixels, but the preceding images have {size}.",
                    nameof(images)
                );
            images[i].CopyTo(pixels.AsMemory(i * size));
        }
        return new ImageBatch(pixels, images.Count);
    }
}
