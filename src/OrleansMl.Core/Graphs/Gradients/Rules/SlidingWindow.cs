using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.GraphWriter;

namespace OrleansMl.Core.Graphs.Gradients.Rules;

/// <summary>
/// The geometry of a convolution or pooling. A window slides over an image and yields a map, both [batch, channels, spatial axes].
/// For a transposed convolution, the map is the input and the image is the output.
/// </summary>
internal sealed class SlidingWindow
{
    private readonly long[] _strides;
    private readonly long[] _dilations;
    private readonly long[] _extents;
    private readonly long _groups;

    /// <summary>The padding if it does not depend on the image's size; otherwise null.</summary>
    private readonly long[]? _pads;

    private readonly Symbol _mapSize;
    private readonly Symbol _before;

    /// <summary>The distance from the image's end to the last window's. It is negative if no window reaches the end.</summary>
    private readonly Symbol _after;

    public SlidingWindow(ForwardNode op, long[] kernel, Symbol image, Symbol map)
    {
        Rank = kernel.Length;
        _groups = op.Node.Integer("group", 1);
        _strides = List("strides", Rank, 1);
        _dilations = List("dilations", Rank, 1);
        _extents = [.. kernel.Zip(_dilations, (size, dilation) => ((size - 1) * dilation) + 1)];
        _mapSize = map.Shape().Slice(2);

        var total =
            ((_mapSize - 1) * map.Vector(_strides)) + map.Vector(_extents) - image.Shape().Slice(2);
        var mode = op.Text("auto_pad");
        if (mode is "SAME_UPPER" or "SAME_LOWER" || op.Node.Find("output_shape") is not null)
        {
            var padding = (total + map.Vector(List("output_padding", Rank, 0))).Apply(
                "Max",
                total.Constant(0)
            );
            _before = (mode == "SAME_UPPER" ? padding : padding + 1) / total.Constant(2);
        }
        else
        {
            _pads = List("pads", 2 * Rank, 0);
            _before = map.Vector(_pads[..Rank]);
        }
        _after = total - _before;

        long[] List(string name, int length, long otherwise) =>
            [.. op.Node.Find(name)?.Ints ?? Enumerable.Repeat(otherwise, length)];
    }

    private int Rank { get; }

    private AttributeProto[] Attributes =>
        [
            IntegerList("strides", _strides),
            IntegerList("dilations", _dilations),
            Integer("group", _groups),
        ];

    /// <summary>Computes a map from an image.</summary>
    public Symbol Convolve(Symbol image, Symbol weights) =>
        Pad(image, _before, _after).Apply("Conv", [weights, .. Attributes]);

    /// <summary>Computes an image from a map: the adjoint of <see cref="Convolve"/>.</summary>
    /// <remarks>With strides, several image sizes yield the same map, so the result is cropped or extended at run time.</remarks>
    public Symbol Spread(Symbol map, Symbol weights) =>
        _pads is not null && _strides.Max() == 1
            ? map.Apply("ConvTranspose", [weights, IntegerList("pads", _pads), .. Attributes])
            : Pad(map.Apply("ConvTranspose", [weights, .. Attributes]), -_before, -_after);

    /// <summary>Returns the weights' gradient, given the image and the map of which one is a gradient.</summary>
    /// <remarks>With the batch as the last axis, the windows are gathered in contiguous runs, and each group needs one matrix product.</remarks>
    public Symbol Correlate(Symbol image, Symbol map, Symbol weightShape)
    {
        var padded = Pad(image, _before, _after);
        var positions = padded.Shape().Slice(2).Positions();
        var taps = Every(_dilations, map.Vector(_extents)).Reshape(-1, 1);
        var corners = Every(_strides, _mapSize * map.Vector(_strides)).Reshape(1, -1);
        var windows = BatchLast(padded).Apply("Gather", taps + corners, Integer("axis", 1));

        Symbol[] shape = [map.Vector(_groups, -1), map.Shape().At(0) * _mapSize.Product()];
        return BatchLast(map)
            .Reshape(shape)
            .MatMul(windows.Reshape(shape).Transpose(0, 2, 1))
            .Reshape(weightShape);

        Symbol Every(long[] steps, Symbol ends) =>
            positions.Apply("Slice", new long[Rank], ends, ForwardNode.Axes(0, Rank), steps);

        static Symbol BatchLast(Symbol x) => x.Reshape(0, 0, -1).Transpose(1, 2, 0);
    }

    private static Symbol Pad(Symbol x, Symbol before, Symbol after) =>
        x.Apply("Pad", Symbol.Concat(0, x.Vector(0, 0), before, x.Vector(0, 0), after));
}
