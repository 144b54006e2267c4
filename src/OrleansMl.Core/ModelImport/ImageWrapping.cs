using OrleansMl.Contracts;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Updates.Images;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.ModelImport;

/// <summary>Makes a graph take decoded RGB pixels.</summary>
internal static class ImageWrapping
{
    public static WrappedInput Apply(
        GraphWrapper graph,
        ModelConfiguration files,
        List<string> notes
    )
    {
        var settings = files.Settings.Image
            ?? ImageProcessorConfig.Read(files.Json(ImageProcessorConfig.File));
        if (SegmenterWrapping.Applies(files))
            settings = settings with { Resize = null, Stretch = null };

        var source = files.Settings.Image is null
            ? ImageProcessorConfig.File
            : "the preprocessing file";
        var input = graph.Inputs[0];
        var declared = input.Shape()!;
        var isLast = settings.Layout is null
            ? declared is [_, not (1 or 3), _, 1 or 3]
            : settings.Layout == "nhwc";
        var size = SizeOf(
            settings,
            source,
            isLast
                ? (declared[1], declared[2], declared[3])
                : (declared[2], declared[3], declared[1])
        );
        var mean = settings.Mean;
        var std = settings.Std;
        if (
            new[] { mean, std }.Any(values => values.Count != 1 && values.Count != size.Channels)
            || std.Any(value => value <= 0)
        )
            throw new InvalidInputException(
                $"The mean {List(mean)} and std {List(std)} in {source} do not fit {size.Channels} channel(s). Expected one value or one per channel, and a positive std."
            );

        var isFloat = input.Type().IsFloat();
        var scale = settings.Scale
            ?? (!isFloat || mean.Concat(std).Any(value => value > 1) ? 1 : 1.0 / byte.MaxValue);
        if (
            !isFloat
            && (
                input.Type() is not DataType.Uint8
                || mean.Any(value => value != 0)
                || std.Append(scale).Any(value => value != 1)
            )
        )
            throw new InvalidInputException(
                $"The graph's input '{input.Name}' has the type {input.Type()}. Expected floating-point numbers, or UINT8 without a scale, mean or std in {source}."
            );

        var pixels = graph.AddInput(
            "pixels",
            DataType.Uint8,
            size.Height,
            size.Width,
            size.Channels
        );
        var tensor = graph.Cast(
            isLast
                ? pixels
                : graph.Node("Transpose", [pixels], GraphWriter.IntegerList("perm", 0, 3, 1, 2)),
            DataType.Float
        );
        var order = size.Channels == 1 ? "grayscale" : settings.ChannelOrder.ToUpperInvariant();
        if (order == "BGR")
            tensor = graph.Gather(tensor, isLast ? 3 : 1, 2, 1, 0);
        graph.Feed(
            input,
            graph.Node("Div", [graph.Node("Sub", [tensor, InPixels(mean)]), InPixels(std)])
        );

        var resized =
            size.ShortestEdge is { } edge
                ? $"resized to {edge} pixels on the shorter side and center-cropped"
            : settings.Stretch is var (height, width)
                ? $"stretched to {height} × {width} and center-cropped"
            : "stretched";
        notes.Add(
            $"Following {source}, images are {resized} to {size.Height} × {size.Width} ({Declarations.Write($"{size.Filter}")}). The graph gets {order} values from 0 to {scale * byte.MaxValue:G6}, minus {List(mean)} and divided by {List(std)}, with channels {(isLast ? "last" : "first")}."
        );
        return new(
            new ImageInput("image", pixels, size),
            isLast
                ? [1, size.Height, size.Width, size.Channels]
                : [1, size.Channels, size.Height, size.Width],
            isLast
        );

        string InPixels(IReadOnlyList<double> values) =>
            graph.Floats(
                isLast ? [values.Count] : [values.Count, 1, 1],
                values.Select(value => value / scale)
            );
    }

    private static string List(IEnumerable<double> values) =>
        $"[{string.Join(", ", values.Take(4).Select(value => $"{value:G6}"))}]";

    private static ImageResize SizeOf(
        ImageSettings settings,
        string source,
        (long Height, long Width, long Channels) graph
    )
    {
        var size = new ImageResize(
            Side("height", settings.Height, graph.Height),
            Side("width", settings.Width, graph.Width)
        )
        {
            Channels = graph.Channels < 0 ? 3 : int.CreateSaturating(graph.Channels),
            Filter = settings.Interpolation,
            ShortestEdge = settings.Resize,
            ResizeHeight = settings.Stretch?.Height,
            ResizeWidth = settings.Stretch?.Width,
        };
        size.Validate();
        return size;

        int Side(string name, int? given, long declared) =>
            (given ?? settings.Size) switch
            {
                null when declared < 0 => throw new InvalidInputException(
                    $"The graph accepts images of any {name}. Set image.size in {source} to the size that the model was trained on."
                ),
                { } side when declared > 0 && side != declared => throw new InvalidInputException(
                    $"The graph takes images with a {name} of {declared} pixels, but {source} specifies {side}."
                ),
                var side => side ?? int.CreateSaturating(declared),
            };
    }
}
