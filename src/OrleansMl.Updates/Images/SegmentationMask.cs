using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using static System.FormattableString;

namespace OrleansMl.Updates.Images;

/// <summary>An upright mask at its own size.</summary>
/// <param name="Values">One value per pixel, in rows from top to bottom.</param>
/// <param name="Height">The height in pixels.</param>
/// <param name="Width">The width in pixels.</param>
public sealed record SegmentationMask(ReadOnlyMemory<byte> Values, int Height, int Width)
{
    private const int MaxListed = 8;

    /// <summary>Reads gray, RGB or RGBA pixels, which must all be gray and opaque. The name is the subject of an error.</summary>
    /// <exception cref="InvalidInputException">A pixel has a color or is transparent.</exception>
    public static SegmentationMask FromPixels(
        ReadOnlySpan<byte> pixels,
        int height,
        int width,
        string name
    )
    {
        var values = new byte[height * width];
        var channels = pixels.Length / values.Length;
        for (var i = 0; i < values.Length; i++)
        {
            var pixel = pixels.Slice(i * channels, channels);
            if (pixel is [_, _, _, < byte.MaxValue])
                throw new InvalidInputException(
                    $"{name} has transparent pixels, expected one class value per pixel."
                );
            if (pixel is [var red, var green, var blue, ..] && (red != green || red != blue))
                throw new InvalidInputException(
                    $"{name} has RGB colors such as ({red}, {green}, {blue}), expected one class value per pixel. Colors do not say which class they mean; convert them to class indices."
                );
            values[i] = pixel[0];
        }
        return new(values, height, width);
    }

    /// <summary>Returns the values that occur, in ascending order.</summary>
    public IReadOnlyList<int> DistinctValues()
    {
        var occurs = new bool[byte.MaxValue + 1];
        foreach (var value in Values.Span)
            occurs[value] = true;
        return [.. Enumerable.Range(0, occurs.Length).Where(value => occurs[value])];
    }

    /// <summary>Returns height × width class indices, as <see cref="MaskEncoding"/> describes. The name is the subject of an error.</summary>
    /// <exception cref="InvalidInputException">A value is neither that of a class nor ignored.</exception>
    public byte[] ToClasses(MaskEncoding encoding, int height, int width, string name)
    {
        ArgumentNullException.ThrowIfNull(encoding);
        if (FindUnknown(DistinctValues(), encoding) is { } problem)
            throw new InvalidInputException($"{name} {problem}");

        var indices = new byte[byte.MaxValue + 1];
        Array.Fill(
            indices,
            (byte)(encoding.MergesInstances == true ? 1 : MaskEncoding.IgnoredClass)
        );
        if (encoding.IgnoreIndex is { } ignored)
            indices[ignored] = MaskEncoding.IgnoredClass;
        foreach (var (index, value) in encoding.Values.Index())
            indices[value] = (byte)index;

        var classes = new byte[height * width];
        for (var y = 0; y < height; y++)
        {
            var row = Values.Span.Slice(Nearest(y, Height, height) * Width, Width);
            for (var x = 0; x < width; x++)
                classes[(y * width) + x] = indices[row[Nearest(x, Width, width)]];
        }
        return classes;
    }

    /// <summary>Returns a sentence without its subject if one of some mask values is neither that of a class nor ignored; otherwise null.</summary>
    public static string? FindUnknown(IEnumerable<int> values, MaskEncoding encoding)
    {
        ArgumentNullException.ThrowIfNull(encoding);
        if (
            encoding.MergesInstances == true
            || values.Except(encoding.Values).Where(value => value != encoding.IgnoreIndex).ToList()
                is not [var unknown, ..]
        )
            return null;

        var ignored = encoding.IgnoreIndex is { } index
            ? Invariant($", or {index} to be ignored")
            : "";
        return Invariant(
            $"has the value {unknown}, expected one of {Describe(encoding.Values)}{ignored}. The output feature's mask_values and ignore_index set these."
        );
    }

    /// <summary>Lists mask values for a message.</summary>
    public static string Describe(IReadOnlyList<int> values)
    {
        ArgumentNullException.ThrowIfNull(values);
        return values.Count <= MaxListed
            ? string.Join(", ", values)
            : Invariant($"{string.Join(", ", values.Take(MaxListed - 1))}, …, {values[^1]}");
    }

    private static int Nearest(int position, int source, int target) =>
        (int)(((2L * position) + 1) * source / (2L * target));
}
