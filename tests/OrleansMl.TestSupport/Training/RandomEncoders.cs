using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Updates.Images;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.TestSupport.Training;

/// <summary>Writes tiny encoders with random weights, and generates inputs of three classes that they can distinguish.</summary>
public static class RandomEncoders
{
    private const int Width = 64;
    private const int Side = 12;
    private const string Tokenizer =
        """{"pre_tokenizer":{"type":"BertPreTokenizer"},"post_processor":{"type":"BertProcessing","cls":["[CLS]",5],"sep":["[SEP]",6]},"model":{"type":"WordPiece","unk_token":"[UNK]","vocab":{"[PAD]":0,"[UNK]":1,"red":2,"green":3,"blue":4,"[CLS]":5,"[SEP]":6}}}""";

    public static IReadOnlyList<string> Colors { get; } = ["red", "green", "blue"];

    /// <summary>Returns a noisy PNG file in one of the <see cref="Colors"/>.</summary>
    public static byte[] Photo(int color, int seed)
    {
        var random = new Random(seed);
        var side = random.Next(Side, 3 * Side);
        var pixels = Enumerable
            .Range(0, side * side * 3)
            .Select(i => (byte)(random.Next(150) + (i % 3 == color ? 100 : 0)));
        return PngEncoder.Encode(pixels.ToArray(), side, side, 3);
    }

    /// <summary>Returns a distinct sentence that names one of the <see cref="Colors"/>.</summary>
    public static string Sentence(int color, int seed) =>
        $"item {seed} is {(seed % 2 == 0 ? "very " : "")}{Colors[color]}";

    /// <summary>Writes an image encoder, which projects the pixels, and returns its path.</summary>
    public static string WriteImageEncoder(string path, int opset = 8, int seed = 1)
    {
        var graph = new GraphProto
        {
            Name = "image",
            Input = { Declare("pixels", DataType.Float, -1, Side, Side, 3) },
        };
        var writer = new GraphWriter(graph);
        writer.Node(
            "MatMul",
            [writer.Node("Flatten", ["pixels"]), Weights(writer, Side * Side * 3, seed)],
            output: Encoders.Output
        );
        return Write(
            path,
            graph,
            opset,
            new ImageInput("image", "pixels", new ImageResize(Side, Side))
        );
    }

    /// <summary>Writes a text encoder, which sums the vectors of the tokens, and returns its path.</summary>
    public static string WriteTextEncoder(string path, int opset = 13)
    {
        var graph = new GraphProto
        {
            Name = "text",
            Input =
            {
                Declare("ids", DataType.Int64, -1, -1),
                Declare("mask", DataType.Int64, -1, -1),
            },
        };
        var writer = new GraphWriter(graph);
        var mask = writer.Node(
            "Cast",
            [writer.Node("Unsqueeze", ["mask", writer.Integers(1)])],
            [GraphWriter.Integer("to", (int)DataType.Float)]
        );
        var sums = writer.Node(
            "MatMul",
            [mask, writer.Node("Gather", [Weights(writer, 1_000, seed: 2), "ids"])]
        );
        writer.Node("Flatten", [sums], output: Encoders.Output);
        return Write(path, graph, opset, new TextInput("text", Tokenizer, 16, "ids", "mask"));
    }

    private static string Weights(GraphWriter writer, int rows, int seed)
    {
        var random = new Random(seed);
        return writer.Weights(
            "weight",
            [rows, Width],
            [.. Enumerable.Range(0, rows * Width).Select(_ => random.NextSingle() - 0.5f)]
        );
    }

    private static string Write(string path, GraphProto graph, int opset, InputPreprocessing input)
    {
        graph.Output.Add(Declare(Encoders.Output, DataType.Float, -1, Width));
        var model = OnnxModel.Of(
            new ModelProto
            {
                IrVersion = 8,
                OpsetImport = { new OperatorSetIdProto { Version = opset } },
                Graph = graph,
            }
        );
        model.SetMetadata(ModelPreprocessing.MetadataKey, new ModelPreprocessing([input]).ToJson());
        using var file = File.Create(path);
        model.Write(file);
        return path;
    }

    private static ValueInfoProto Declare(string name, DataType type, params int[] shape)
    {
        var sizes = shape.Select(
            (size, axis) =>
                size < 0
                    ? new TensorShapeProto.Types.Dimension { DimParam = $"axis{axis}" }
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
                    Shape = new() { Dim = { sizes } },
                },
            },
        };
    }
}
