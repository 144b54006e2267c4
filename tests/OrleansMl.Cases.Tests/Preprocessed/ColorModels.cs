using Google.Protobuf;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Updates.Images;

namespace OrleansMl.Cases.Tests.Preprocessed;

/// <summary>Models with known behavior, which measure how red, green and blue a photo or a text is.</summary>
internal static class ColorModels
{
    public const int Side = 28;

    public static readonly string[] Colors = ["red", "green", "blue"];

    private const string Tokenizer =
        """{"pre_tokenizer":{"type":"BertPreTokenizer"},"model":{"type":"WordPiece","unk_token":"[UNK]","vocab":{"[PAD]":0,"[UNK]":1,"red":2,"green":3,"blue":4}}}""";

    /// <summary>Returns an ONNX file. Its output is the mean color of a photo's central 20 × 20 pixels, or the color counts of a text's first 8 words.</summary>
    public static byte[] Create(string input, string output, bool isTrainable = false)
    {
        var graph = new GraphProto { Name = "colors" };
        var writer = new GraphWriter(graph);
        var colors = isTrainable ? "colors" : output;
        InputPreprocessing preprocessing;
        if (input == "image")
        {
            graph.Input.Add(Declare("pixels", TensorProto.Types.DataType.Float, -1, 20, 20, 3));
            var sum = writer.Node(
                "ReduceSum",
                ["pixels", writer.Integers(1, 2)],
                [GraphWriter.Integer("keepdims", 0)]
            );
            writer.Node("Div", [sum, writer.Floats([], 400)], output: colors);
            preprocessing = new ImageInput(
                input,
                "pixels",
                new ImageResize(20, 20) { ShortestEdge = Side, Filter = ResizeFilter.Bicubic }
            );
        }
        else
        {
            graph.Input.Add(Declare("ids", TensorProto.Types.DataType.Int64, -1, -1));
            var words = writer.Node(
                "Gather",
                [
                    writer.Weights("words", [5, 3], [0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1]),
                    "ids",
                ]
            );
            writer.Node(
                "ReduceSum",
                [words, writer.Integers(1)],
                [GraphWriter.Integer("keepdims", 0)],
                output: colors
            );
            preprocessing = new TextInput(input, Tokenizer, MaxTokens: 8, "ids");
        }
        if (isTrainable)
            writer.Node(
                "MatMul",
                [
                    colors,
                    writer.Weights(
                        "mix.weight",
                        [3, 3],
                        [0.9f, -0.4f, -0.5f, -0.3f, 0.8f, -0.6f, -0.6f, -0.4f, 1.1f]
                    ),
                ],
                output: output
            );

        graph.Output.Add(Declare(output, TensorProto.Types.DataType.Float, -1, 3));
        return new ModelProto
        {
            IrVersion = 8,
            Graph = graph,
            OpsetImport = { new OperatorSetIdProto { Version = 17 } },
            MetadataProps =
            {
                new StringStringEntryProto
                {
                    Key = ModelPreprocessing.MetadataKey,
                    Value = new ModelPreprocessing([preprocessing]).ToJson(),
                },
            },
        }.ToByteArray();
    }

    /// <summary>Draws a PNG file from a function of row, column and channel.</summary>
    public static byte[] Photo(Func<int, int, int, int> value) =>
        PngEncoder.Encode(
            Enumerable
                .Range(0, Side * Side * 3)
                .Select(i => (byte)value(i / 3 / Side, i / 3 % Side, i % 3))
                .ToArray(),
            Side,
            Side,
            3
        );

    public static byte[] Photo(Random random, int color, int brightness = 100) =>
        Photo((_, _, channel) => brightness + random.Next(40) + (channel == color ? 60 : 0));

    public static string Text(Random random, int color, string stem = "word") =>
        string.Join(
            ' ',
            Enumerable
                .Range(0, random.Next(3, 7))
                .Select(_ => $"{stem}{random.Next(random.Next(1, 900))}")
                .Prepend(Colors[color])
        );

    private static ValueInfoProto Declare(
        string name,
        TensorProto.Types.DataType type,
        params long[] shape
    )
    {
        var dimensions = shape.Select(
            (size, i) =>
                size < 0
                    ? new TensorShapeProto.Types.Dimension { DimParam = $"d{i}" }
                    : new() { DimValue = size }
        );
        return new()
        {
            Name = name,
            Type = new()
            {
                TensorType = new()
                {
                    ElemType = (int)type,
                    Shape = new() { Dim = { dimensions } },
                },
            },
        };
    }
}
