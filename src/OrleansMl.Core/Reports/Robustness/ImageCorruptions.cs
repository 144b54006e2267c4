using OrleansMl.Core.Datasets;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>Common corruptions of images. Lengths are fractions of the shorter side, so that levels mean the same at any resolution.</summary>
internal static class ImageCorruptions
{
    private const string AddImages =
        "If this corruption can occur in production, add similarly corrupted images to the training data.";

    private delegate void ImageChange(
        Span<byte> pixels,
        Size size,
        double level,
        ref SplitMix64 random
    );

    public static IReadOnlyList<Corruption> All { get; } =
    [
        Of(
            "pixel_noise",
            "pixel noise",
            "standard deviation",
            [0.04, 0.08, 0.16],
            AddImages,
            Noise
        ),
        Of("blur", "blur", "radius as a fraction of the side", [0.02, 0.04, 0.08], AddImages, Blur),
        Of(
            "brightness",
            "a change of brightness",
            "added or subtracted",
            [0.1, 0.2, 0.3],
            Augment("brightness"),
            Brightness
        ),
        Of("contrast", "lower contrast", "fraction lost", [0.2, 0.4, 0.6], AddImages, Contrast),
        Of(
            "shift",
            "a shift",
            "fraction of the side",
            [0.04, 0.08, 0.16],
            Augment("crop_padding"),
            Shift
        ),
        Of(
            "occlusion",
            "occlusion",
            "fraction of the area",
            [0.05, 0.1, 0.2],
            Augment("erase"),
            Occlusion
        ),
    ];

    private static string Augment(string key) =>
        $"If this corruption can occur in production, simulate it during training, for example with trainer.augmentation.{key}.";

    private static Corruption Of(
        string name,
        string title,
        string unit,
        double[] levels,
        string advice,
        ImageChange change
    )
    {
        return new(
            name,
            title,
            unit,
            levels,
            advice,
            feature => feature.Role is FeatureRole.Image,
            Apply
        );

        void Apply(
            AttackedFeature feature,
            ColumnBatch column,
            int row,
            double level,
            ref SplitMix64 random
        ) =>
            change(
                column.Pixels.AsSpan(row * feature.Width, feature.Width),
                new Size(feature.Column.Shape[0], feature.Column.Shape[1], feature.Column.Shape[2]),
                level,
                ref random
            );
    }

    private static void Noise(Span<byte> pixels, Size size, double level, ref SplitMix64 random)
    {
        foreach (ref var pixel in pixels)
            pixel = ToByte(pixel + (255 * level * Corruption.NextNormal(ref random)));
    }

    private static void Blur(Span<byte> pixels, Size size, double level, ref SplitMix64 random)
    {
        var radius = level * size.Side;
        for (var channel = 0; channel < size.Channels; channel++)
        {
            for (var y = 0; y < size.Height; y++)
                BlurLine(
                    pixels[((y * size.Stride) + channel)..],
                    size.Width,
                    size.Channels,
                    radius
                );
            for (var x = 0; x < size.Width; x++)
                BlurLine(
                    pixels[((x * size.Channels) + channel)..],
                    size.Height,
                    size.Stride,
                    radius
                );
        }
    }

    /// <summary>Applies a box filter whose outermost pixels count by the radius's fractional part. Edge pixels repeat.</summary>
    private static void BlurLine(Span<byte> pixels, int count, int step, double radius)
    {
        var whole = (int)radius;
        var fraction = radius % 1;
        var margin = whole + 1;
        var length = count + (2 * margin);
        var line = length <= 1_024 ? stackalloc byte[length] : new byte[length];
        for (var i = 0; i < length; i++)
            line[i] = pixels[Math.Clamp(i - margin, 0, count - 1) * step];

        var sum = 0;
        for (var i = 0; i <= 2 * whole; i++)
            sum += line[i];
        var weight = 1 / ((2 * radius) + 1);
        for (var i = 0; i < count; i++)
        {
            sum += line[i + margin + whole] - line[i];
            pixels[i * step] = ToByte(
                weight * (sum + (fraction * (line[i] + line[i + (2 * margin)])))
            );
        }
    }

    private static void Brightness(
        Span<byte> pixels,
        Size size,
        double level,
        ref SplitMix64 random
    )
    {
        var shift = 255 * level * ((2 * random.NextBelow(2)) - 1);
        foreach (ref var pixel in pixels)
            pixel = ToByte(pixel + shift);
    }

    private static void Contrast(Span<byte> pixels, Size size, double level, ref SplitMix64 random)
    {
        var sum = 0L;
        foreach (var pixel in pixels)
            sum += pixel;

        var mean = (double)sum / pixels.Length;
        foreach (ref var pixel in pixels)
            pixel = ToByte(pixel + (level * (mean - pixel)));
    }

    /// <summary>Moves the image up, down, left or right, and fills the gap with black.</summary>
    private static void Shift(Span<byte> pixels, Size size, double level, ref SplitMix64 random)
    {
        var distance = Math.Max(1, (int)Math.Round(level * size.Side));
        var isForward = random.NextBelow(2) == 0;
        if (random.NextBelow(2) == 0)
        {
            Slide(pixels, distance * size.Stride, isForward);
            return;
        }

        for (var y = 0; y < size.Height; y++)
            Slide(pixels.Slice(y * size.Stride, size.Stride), distance * size.Channels, isForward);
    }

    private static void Slide(Span<byte> values, int distance, bool isForward)
    {
        if (isForward)
        {
            values[..^distance].CopyTo(values[distance..]);
            values[..distance].Clear();
        }
        else
        {
            values[distance..].CopyTo(values);
            values[^distance..].Clear();
        }
    }

    private static void Occlusion(Span<byte> pixels, Size size, double level, ref SplitMix64 random)
    {
        var height = Math.Max(1, (int)Math.Round(Math.Sqrt(level) * size.Height));
        var width = Math.Max(1, (int)Math.Round(Math.Sqrt(level) * size.Width));
        var top = (int)random.NextBelow(size.Height - height + 1);
        var left = (int)random.NextBelow(size.Width - width + 1);
        for (var y = top; y < top + height; y++)
            pixels.Slice((y * size.Stride) + (left * size.Channels), width * size.Channels).Clear();
    }

    private static byte ToByte(double value) => (byte)Math.Clamp((int)(value + 0.5), 0, 255);

    private readonly record struct Size(int Height, int Width, int Channels)
    {
        public int Side => Math.Min(Height, Width);

        public int Stride => Width * Channels;
    }
}
