using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Tests.Serving;

/// <summary>A dataset's images reach a model in the order that its input declares.</summary>
public sealed class ImageLayoutTests
{
    // Two images of 2 × 4 pixels. A value's last digit is its channel.
    private static readonly byte[] Pixels =
    [
        .. Enumerable.Range(0, 48).Select(i => (byte)((i / 3 * 10) + (i % 3))),
    ];

    [Theory]
    [InlineData(new long[] { 3, 2, 4 }, "")]
    [InlineData(new long[] { 3, -1, -1 }, "")]
    [InlineData(new long[] { -1, -1, -1 }, "num_channels")]
    public void A_channels_first_input_gets_one_plane_per_channel(long[] shape, string firstName)
    {
        var tensor = Inputs(shape, firstName)
            .ToTensors([new ColumnBatch { Pixels = Pixels }], [1, 0])[0];

        Assert.Equal([2, 3, 2, 4], tensor.Shape);
        Assert.Equal(
            from image in Enumerable.Range(0, 2).Reverse()
            from channel in Enumerable.Range(0, 3)
            from pixel in Enumerable.Range(0, 8)
            select (byte)((((image * 8) + pixel) * 10) + channel),
            tensor.Data.ToArray()
        );
    }

    [Theory]
    [InlineData(new long[] { 2, 4, 3 })]
    [InlineData(new long[] { -1, -1, 3 })]
    [InlineData(new long[] { 24 })]
    public void Other_inputs_get_the_pixels_as_they_are_stored(long[] shape)
    {
        var tensor = Inputs(shape, "").ToTensors([new ColumnBatch { Pixels = Pixels }], [0, 1])[0];

        Assert.Equal(Pixels, tensor.Data.ToArray());
    }

    [Theory]
    [InlineData(new long[] { 4, 2, 3 })]
    [InlineData(new long[] { 3, 4, 2 })]
    [InlineData(new long[] { -1, -1, -1 })]
    public void A_shape_that_would_scramble_the_pixels_or_leaves_the_order_open_is_rejected(
        long[] shape
    )
    {
        var error = Assert.Throws<InvalidInputException>(() => Inputs(shape, ""));

        Assert.Contains("[N, channels, height, width]", error.Message, StringComparison.Ordinal);
    }

    private static DatasetInputs Inputs(long[] shape, string firstName)
    {
        var input = new TensorSignature
        {
            Name = "image",
            Datatype = "UINT8",
            Shape = [-1, .. shape],
            Dimensions = ["N", firstName, .. shape.Skip(1).Select(_ => "")],
        };
        var column = new DatasetColumn
        {
            Name = "image",
            Kind = ColumnKind.Image,
            Shape = [2, 4, 3],
        };
        return DatasetInputs.Of(new ModelSignature { Inputs = [input], Outputs = [] }, [column]);
    }
}
