using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Images;
using static System.FormattableString;

namespace OrleansMl.Devices.Inputs;

/// <summary>A column of decoded segmentation masks, which become class indices at the graph's size.</summary>
internal sealed class MaskColumn(DeviceInput input)
    : Column(input.Name, input.Tensor!, input.Datatype)
{
    private const string Subject = "the mask";

    /// <summary>The column with the masks' images.</summary>
    public string Image => input.MaskEncoding!.Image;

    /// <summary>The bytes of one cell.</summary>
    public long Length => input.Shape![0] * input.Shape[1];

    /// <summary>Encodes a mask whose size has been checked.</summary>
    public Cell Encode(SegmentationMask mask, string name) =>
        new(
            [.. input.Shape!],
            mask.ToClasses(input.MaskEncoding!, (int)input.Shape![0], (int)input.Shape[1], name)
        );

    protected override Cell EncodeExample(
        IReadOnlyDictionary<string, object?> example,
        object? value
    )
    {
        var mask = Read(value);
        if (
            SizeOf(RawValue.Unwrap(example.GetValueOrDefault(Image))) is var (height, width)
            && (height, width) != (mask.Height, mask.Width)
        )
            throw new InvalidInputException(
                Invariant(
                    $"{Subject} has {mask.Width} × {mask.Height} pixels, expected its image's {width} × {height}."
                )
            );

        return Encode(mask);
    }

    protected override Cell Encode(object? value) => Encode((SegmentationMask)value!, Subject);

    private static SegmentationMask Read(object? value)
    {
        var (items, shape) = RawValue.Flatten(value);
        return shape is [> 0, > 0] or [> 0, > 0, 1 or 3 or 4]
            ? SegmentationMask.FromPixels(
                Elements.Pack(items, TensorElementType.UInt8),
                (int)shape[0],
                (int)shape[1],
                Subject
            )
            : throw RawValue.Mismatch(
                "a DecodedImage or class values of the shape [height, width]",
                value
            );
    }

    // The image's own column reports an unusable value.
    private static (long Height, long Width)? SizeOf(object? image) =>
        image is DecodedImage decoded ? (decoded.Height, decoded.Width)
        : RawValue.Flatten(image).Shape is [var height, var width, ..] ? (height, width)
        : null;
}
