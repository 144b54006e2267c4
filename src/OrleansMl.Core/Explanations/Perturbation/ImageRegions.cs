using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Updates.Images;

namespace OrleansMl.Core.Explanations.Perturbation;

/// <summary>A grid of square regions over the resized and cropped image. Hidden regions are painted gray or black.</summary>
internal sealed class ImageRegions : IInputParts
{
    // Occlusion then needs 27 predictions, or about two seconds of a ResNet-18 on one core.
    private const int RegionsPerSide = 5;
    private const byte Gray = 128;

    private readonly ReadOnlyMemory<byte> _file;
    private readonly ImageInput _input;
    private readonly byte _fill;

    public ImageRegions(
        ReadOnlyMemory<byte> file,
        ImageInput input,
        int? patch,
        ExplanationBaseline baseline
    )
    {
        _file = file;
        _input = input;
        _fill = baseline is ExplanationBaseline.Mean ? Gray : byte.MinValue;
        var longer = Math.Max(Size.Height, Size.Width);
        Side = Math.Min(longer, patch ?? ((longer + RegionsPerSide - 1) / RegionsPerSide));
        Shape = [(Size.Height + Side - 1) / Side, (Size.Width + Side - 1) / Side];
    }

    public IReadOnlyList<long> Shape { get; }

    public ImageResize Size => _input.Resize;

    /// <summary>The side of a region in pixels. The last row and column may be narrower.</summary>
    public int Side { get; }

    public bool IsMissing => _file.IsEmpty;

    /// <summary>The pixels that the model sees. They are decoded on first use, after the request's cost was checked.</summary>
    public byte[] Pixels =>
        field ??= ModelPixels.Decode(_file.Span, $"input '{_input.Name}'", Size);

    /// <summary>Returns the region of a pixel. Both are numbered row by row.</summary>
    public int RegionOf(int pixel) =>
        (pixel / Size.Width / Side * (int)Shape[1]) + (pixel % Size.Width / Side);

    public byte[] Render(ReadOnlySpan<bool> kept)
    {
        if (IsMissing)
            return [];

        byte[] pixels = [.. Pixels];
        for (var pixel = 0; pixel < Size.Height * Size.Width; pixel++)
        {
            if (!kept[RegionOf(pixel)])
                pixels.AsSpan(pixel * Size.Channels, Size.Channels).Fill(_fill);
        }
        return ModelPixels.Encode(pixels, Size);
    }
}
