using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Updates.Images;
using SkiaSharp;

namespace OrleansMl.Core.Preprocessing;

/// <summary>
/// Decodes JPEG, PNG and WebP files. EXIF rotation is applied, transparent areas become white, and color profiles are ignored, as in
/// Pillow. An unusable file causes an <see cref="InvalidInputException"/> whose message begins with the given name.
/// </summary>
public static class ImageDecoder
{
    /// <summary>The pixel limit for PNG and WebP files, which are decoded at full size.</summary>
    public const long MaxPixels = 100_000_000;

    /// <summary>The pixel limit for JPEG files, which are reduced while they are decoded.</summary>
    public const long MaxJpegPixels = 250_000_000;

    private const int MaxJpegReduction = 8;
    private const int ThumbnailQuality = 85;

    /// <summary>Reads the header and checks the limits, without decoding any pixels.</summary>
    public static ImageHeader Inspect(ReadOnlySpan<byte> file, string name)
    {
        using var codec = Open(file, name, out var header);
        return header;
    }

    /// <summary>Checks that the whole file can be decoded.</summary>
    public static ImageHeader Validate(ReadOnlySpan<byte> file, string name)
    {
        using var codec = Open(file, name, out var header);
        using var pixels = ReadPixels(codec, name, header, ChooseReduction(header, 1, 1));
        return header;
    }

    /// <summary>Decodes, resizes and crops a file into <paramref name="destination"/>, as height × width × channels.</summary>
    public static void Decode(
        ReadOnlySpan<byte> file,
        string name,
        ImageResize resize,
        Span<byte> destination
    )
    {
        ArgumentNullException.ThrowIfNull(resize);
        using var codec = Open(file, name, out var header);
        var (height, width) = resize.SizeBeforeCrop(header.Height, header.Width);
        var reduction = ChooseReduction(header, height, width);
        using var pixels = ReadPixels(codec, name, header, reduction);

        var origin = OriginOf(codec, file);
        var (flipsY, flipsX) = FlipsOf(origin);
        var y = new ResampledAxis(
            (double)header.Height / reduction,
            height,
            resize.Height,
            resize.Filter,
            flipsY
        )
        {
            Stride = resize.Width * resize.Channels,
        };
        var x = new ResampledAxis(
            (double)header.Width / reduction,
            width,
            resize.Width,
            resize.Filter,
            flipsX
        )
        {
            Stride = resize.Channels,
        };

        var (rows, columns) = IsTransposed(origin) ? (x, y) : (y, x);
        ImageResampler.Resample(
            pixels.GetPixelSpan(),
            pixels.RowBytes,
            rows,
            columns,
            resize.Channels,
            destination
        );
    }

    /// <summary>Returns an upright JPEG copy without metadata, whose longer side has at most <paramref name="maxSide"/> pixels.</summary>
    public static byte[] Thumbnail(ReadOnlySpan<byte> file, string name, int maxSide)
    {
        var header = Inspect(file, name);
        var scale = Math.Min(1, (double)maxSide / Math.Max(header.Height, header.Width));
        var size = new ImageResize(
            Math.Max(1, (int)Math.Round(header.Height * scale)),
            Math.Max(1, (int)Math.Round(header.Width * scale))
        );
        var rgb = new byte[size.Length()];
        Decode(file, name, size, rgb);

        using var bitmap = new SKBitmap(
            size.Width,
            size.Height,
            SKColorType.Rgba8888,
            SKAlphaType.Opaque
        );
        var rgba = bitmap.GetPixelSpan();
        rgba.Fill(byte.MaxValue);
        for (var pixel = 0; pixel < size.Height * size.Width; pixel++)
            rgb.AsSpan(pixel * 3, 3).CopyTo(rgba[(pixel * 4)..]);

        using var encoded = bitmap.Encode(SKEncodedImageFormat.Jpeg, ThumbnailQuality);
        return encoded.ToArray();
    }

    /// <summary>Returns the EXIF orientation, from 1 for upright to 8. From 5 on, it swaps the height and the width.</summary>
    public static int ReadOrientation(ReadOnlySpan<byte> file, string name)
    {
        using var codec = Open(file, name, out _);
        return (int)OriginOf(codec, file);
    }

    /// <summary>Returns all upright RGBA pixels, without premultiplying them.</summary>
    internal static uint[] DecodeExactly(
        ReadOnlySpan<byte> file,
        string name,
        out ImageHeader header
    )
    {
        using var codec = Open(file, name, out header);
        using var bitmap = ReadPixels(codec, name, header, reduction: 1, SKAlphaType.Unpremul);
        var stored = MemoryMarshal.Cast<byte, uint>(bitmap.GetPixelSpan());
        var origin = OriginOf(codec, file);
        if (origin is SKEncodedOrigin.TopLeft)
            return stored.ToArray();

        var (flipsY, flipsX) = FlipsOf(origin);
        var height = header.Height;
        var width = header.Width;
        var pixels = new uint[stored.Length];
        for (var i = 0; i < pixels.Length; i++)
        {
            var (y, x) = Math.DivRem(i, width);
            y = flipsY ? height - 1 - y : y;
            x = flipsX ? width - 1 - x : x;
            pixels[i] = stored[IsTransposed(origin) ? (x * height) + y : (y * width) + x];
        }
        return pixels;
    }

    private static SKCodec Open(ReadOnlySpan<byte> file, string name, out ImageHeader header)
    {
        var format = ImageFormats.Detect(file) ?? throw Unsupported(file, name);
        if (format == "jpeg" && ImageContainers.IsTruncatedProgressiveJpeg(file))
            throw Damaged(name, format);

        using var data = SKData.CreateCopy(file);
        var codec = SKCodec.Create(data) ?? throw Damaged(name, format);

        var height = codec.Info.Height;
        var width = codec.Info.Width;
        header = IsTransposed(OriginOf(codec, file))
            ? new(format, width, height)
            : new(format, height, width);
        var limit = format == "jpeg" ? MaxJpegPixels : MaxPixels;
        var problem =
            (long)height * width > limit
                ? $"has {header.Width:N0} × {header.Height:N0} pixels; the limit for its format is {limit:N0} pixels"
            : codec.FrameCount > 1
                ? $"is an animation with {codec.FrameCount:N0} frames, expected a still image"
            : null;
        if (problem is null)
            return codec;

        codec.Dispose();
        throw new InvalidInputException($"{name} {problem}.");
    }

    private static SKEncodedOrigin OriginOf(SKCodec codec, ReadOnlySpan<byte> file) =>
        codec.EncodedFormat == SKEncodedImageFormat.Png
            ? (SKEncodedOrigin)ImageContainers.ReadPngOrientation(file)
            : codec.EncodedOrigin;

    private static bool IsTransposed(SKEncodedOrigin origin) => origin >= SKEncodedOrigin.LeftTop;

    private static (bool Y, bool X) FlipsOf(SKEncodedOrigin origin) =>
        (
            origin
                is SKEncodedOrigin.BottomRight
                    or SKEncodedOrigin.BottomLeft
                    or SKEncodedOrigin.RightBottom
                    or SKEncodedOrigin.LeftBottom,
            origin
                is SKEncodedOrigin.TopRight
                    or SKEncodedOrigin.BottomRight
                    or SKEncodedOrigin.RightTop
                    or SKEncodedOrigin.RightBottom
        );

    // With at least twice the needed resolution left, the result is nearly that of a full decode.
    private static int ChooseReduction(ImageHeader header, long height, long width)
    {
        var reduction = header.Format == "jpeg" ? MaxJpegReduction : 1;
        while (
            reduction > 1
            && (header.Height < 2 * height * reduction || header.Width < 2 * width * reduction)
        )
            reduction /= 2;
        return reduction;
    }

    private static SKBitmap ReadPixels(
        SKCodec codec,
        string name,
        ImageHeader header,
        int reduction,
        SKAlphaType alpha = SKAlphaType.Premul
    )
    {
        var size = codec.GetScaledDimensions(1f / reduction);
        var info = new SKImageInfo(size.Width, size.Height, SKColorType.Rgba8888, alpha);
        var bitmap = new SKBitmap(info);
        if (codec.GetPixels(info, bitmap.GetPixels()) == SKCodecResult.Success)
            return bitmap;

        bitmap.Dispose();
        throw Damaged(name, header.Format);
    }

    private static InvalidInputException Damaged(string name, string format) =>
        new($"{name} is a truncated or damaged {format.ToUpperInvariant()} file.");

    private static InvalidInputException Unsupported(ReadOnlySpan<byte> file, string name) =>
        new(
            file.IsEmpty ? $"{name} is empty, expected a JPEG, PNG or WebP image."
            : ImageFormats.DetectUnsupported(file) is { } format
                ? $"{name} is in the {format} format, which is not supported. Convert it to JPEG, PNG or WebP."
            : $"{name} is not a JPEG, PNG or WebP image."
        );
}
