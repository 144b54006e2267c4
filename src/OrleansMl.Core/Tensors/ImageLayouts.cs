using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Tensors;

/// <summary>Decides in which order an input takes the pixels that a dataset stores as [height, width, channels].</summary>
internal static class ImageLayouts
{
    /// <summary>Returns the shape of one image as the input takes it; null if no order fits, or if both do and nothing decides.</summary>
    public static (long[] Shape, bool IsChannelsFirst)? Find(
        TensorSignature input,
        IReadOnlyList<int> image
    )
    {
        long[] declared = [.. input.Shape.Skip(1)];
        long height = image[0],
            width = image[1],
            channels = image.Count > 2 ? image[2] : 1;
        var last = Match(declared, height, width, channels)
            ?? Match(declared, height * width, channels)
            ?? Match(declared, height, width * channels)
            ?? Match(declared, height * width * channels);
        var first = Match(declared, channels, height, width)
            ?? Match(declared, channels, height * width);

        var isFirst = last is null || first is null ? last is null : Decide(input, channels);
        return isFirst is { } order && (order ? first : last) is { } shape ? (shape, order) : null;
    }

    /// <summary>Rewrites each image from [height, width, channels] to [channels, height, width].</summary>
    public static T[] ToChannelsFirst<T>(T[] images, int pixels, int channels)
    {
        var planes = new T[images.Length];
        for (var start = 0; start < images.Length; start += pixels * channels)
        for (var channel = 0; channel < channels; channel++)
        for (var pixel = 0; pixel < pixels; pixel++)
            planes[start + (channel * pixels) + pixel] = images[
                start + (pixel * channels) + channel
            ];
        return planes;
    }

    // Both orders fit. Models that were trained here take channels last; an imported one may name or fix its channel dimension.
    private static bool? Decide(TensorSignature input, long channels)
    {
        if (input.Dimensions is null)
            return false;
        if (IsChannels(1) != IsChannels(input.Shape.Count - 1))
            return IsChannels(1);
        return channels == 1 ? false : null;

        bool IsChannels(int axis) =>
            input.Shape[axis] == channels
            || input.Dimensions.ElementAtOrDefault(axis)?.ToLowerInvariant() is { } name
                && (name == "c" || name.Contains("chan", StringComparison.Ordinal));
    }

    // Dimensions of length 1 do not affect the order of the pixels.
    private static long[]? Match(long[] declared, params long[] shape)
    {
        if (Array.TrueForAll(declared, size => size >= 0))
            return declared.Where(size => size != 1).SequenceEqual(shape.Where(size => size != 1))
                ? declared
                : null;

        return
            declared.Length == 3
            && shape.Length == 3
            && declared.Zip(shape).All(size => size.First < 0 || size.First == size.Second)
            ? shape
            : null;
    }
}
