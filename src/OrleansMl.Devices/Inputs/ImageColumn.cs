using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Images;

namespace OrleansMl.Devices.Inputs;

/// <summary>A column of decoded images, which are resized and cropped as in the cluster.</summary>
internal sealed class ImageColumn(DeviceInput input)
    : Column(input.Name, input.Tensor!, input.Datatype)
{
    private const int Rgba = 4;

    public ImageResize Resize { get; } =
        new(input.Resize!.Height, input.Resize.Width)
        {
            ShortestEdge = input.Resize.ShortestEdge,
            ResizeHeight = input.Resize.ResizeHeight,
            ResizeWidth = input.Resize.ResizeWidth,
            Channels = input.Resize.Channels,
            Filter = Enum.Parse<ResizeFilter>(input.Resize.Filter, ignoreCase: true),
        };

    protected override Cell Encode(object? value)
    {
        var image = value as DecodedImage ?? FromArray(value);
        var size = Resize.SizeBeforeCrop(image.Height, image.Width);
        var fits =
            size == (image.Height, image.Width)
            && size == (Resize.Height, Resize.Width)
            && image.Channels == Resize.Channels;
        var pixels =
            fits || image.IsResized
                ? image.Pixels.ToArray()
                : Resample(image, size.Height, size.Width);
        return new Cell(
            [Resize.Height, Resize.Width, Resize.Channels],
            Type is TensorElementType.UInt8 ? pixels : Elements.Pack(pixels, Type)
        );
    }

    private DecodedImage FromArray(object? value)
    {
        var (items, shape) = RawValue.Flatten(value);
        if (shape is [var length] && length == Resize.Length())
            shape = [Resize.Height, Resize.Width];

        return shape is [> 0, > 0] or [> 0, > 0, 1 or 3 or Rgba]
            ? new DecodedImage(
                Elements.Pack(items, TensorElementType.UInt8),
                (int)shape[1],
                (int)shape[0]
            )
            : throw RawValue.Mismatch(
                "a DecodedImage or pixels of the shape [height, width, 1, 3 or 4 channels]",
                value
            );
    }

    private byte[] Resample(DecodedImage image, long height, long width)
    {
        var rows = new ResampledAxis(
            image.Height,
            height,
            Resize.Height,
            Resize.Filter,
            isFlipped: false
        )
        {
            Stride = Resize.Width * Resize.Channels,
        };
        var columns = new ResampledAxis(
            image.Width,
            width,
            Resize.Width,
            Resize.Filter,
            isFlipped: false
        )
        {
            Stride = Resize.Channels,
        };
        var pixels = new byte[Resize.Length()];
        ImageResampler.Resample(
            Premultiply(image),
            image.Width * Rgba,
            rows,
            columns,
            Resize.Channels,
            pixels
        );
        return pixels;
    }

    private static byte[] Premultiply(DecodedImage image)
    {
        var source = image.Pixels.Span;
        var channels = image.Channels;
        var result = new byte[(long)image.Width * image.Height * Rgba];
        for (int from = 0, to = 0; to < result.Length; from += channels, to += Rgba)
        {
            var alpha = channels == Rgba ? source[from + 3] : byte.MaxValue;
            for (var color = 0; color < 3; color++)
                result[to + color] = (byte)(
                    ((source[channels == 1 ? from : from + color] * alpha) + 127) / 255
                );
            result[to + 3] = alpha;
        }
        return result;
    }
}
