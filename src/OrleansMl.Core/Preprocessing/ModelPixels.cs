using OrleansMl.Updates.Images;

namespace OrleansMl.Core.Preprocessing;

/// <summary>Converts between image files and the pixels that a model sees, for analyses that change those pixels.</summary>
public static class ModelPixels
{
    /// <summary>Returns a file's pixels after the resize and the crop.</summary>
    public static byte[] Decode(ReadOnlySpan<byte> file, string name, ImageResize resize)
    {
        ArgumentNullException.ThrowIfNull(resize);
        var pixels = new byte[resize.Length()];
        ImageDecoder.Decode(file, name, resize, pixels);
        return pixels;
    }

    /// <summary>Returns a PNG file that decodes to exactly these pixels. It has a border for the crop to remove.</summary>
    public static byte[] Encode(ReadOnlySpan<byte> pixels, ImageResize resize)
    {
        ArgumentNullException.ThrowIfNull(resize);
        var size = resize.SizeBeforeCrop(1, 1);
        var height = (int)size.Height;
        var width = (int)size.Width;
        var top = (height - resize.Height) / 2;
        var left = (width - resize.Width) / 2;
        var line = resize.Width * resize.Channels;
        var padded = new byte[height * width * resize.Channels];
        for (var y = 0; y < resize.Height; y++)
            pixels
                .Slice(y * line, line)
                .CopyTo(padded.AsSpan((((top + y) * width) + left) * resize.Channels));
        return PngEncoder.Encode(padded, height, width, resize.Channels);
    }
}
