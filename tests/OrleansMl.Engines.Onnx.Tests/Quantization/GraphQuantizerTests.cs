using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Quantization;
using OrleansMl.Engines.Onnx.Serving;
using static OrleansMl.Core.Graphs.GraphWriter;

namespace OrleansMl.Engines.Onnx.Tests.Quantization;

/// <summary>Compares quantized graphs with their originals in ONNX Runtime.</summary>
public sealed class GraphQuantizerTests : IDisposable
{
    private const int Width = 128;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-quantize-");
    private readonly OnnxInferenceEngine _engine = new(
        Options.Create(new OnnxEngineOptions { TimedCalls = 1 }),
        TimeProvider.System,
        NullLogger<OnnxInferenceEngine>.Instance
    );
    private readonly Random _random = new(1);
    private IReadOnlyList<string> _warnings = [];

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("product", 8)]
    [InlineData("product", 13)]
    [InlineData("product", 18)]
    [InlineData("transposed", 17)]
    [InlineData("shared", 17)]
    [InlineData("dense", 17)]
    [InlineData("scaled dense", 17)]
    [InlineData("embedding", 17)]
    [InlineData("Conv", 17)]
    [InlineData("ConvTranspose", 17)]
    public void A_layer_shrinks_and_keeps_its_outputs(string layer, int opset)
    {
        var (original, quantized) = Create(layer, opset, Draw(2 * Width * Width));
        var rows = Draw(3 * Width);

        var (expected, actual) = (Run(original, rows), Run(quantized, rows));

        Assert.InRange(
            (double)new FileInfo(quantized).Length / new FileInfo(original).Length,
            0.25,
            0.3
        );
        var tolerance = 0.02 * expected.Max(Math.Abs);
        Assert.Equal(expected, actual, (a, b) => Math.Abs(a - b) < tolerance);
        Assert.Equal("kept", OnnxModel.Read(() => File.OpenRead(quantized)).FindMetadata("note"));
        Assert.Empty(_warnings);
    }

    [Theory]
    [InlineData("product", 8, false)]
    [InlineData("product", 17, false)]
    [InlineData("dense", 17, true)]
    [InlineData("scaled dense", 17, true)]
    public void An_input_whose_weights_round_to_zero_is_reported(
        string layer,
        int opset,
        bool isTransposed
    )
    {
        var weights = Draw(2 * Width * Width);
        for (var output = 0; output < 2 * Width; output++)
        {
            weights[IndexOf(3, output)] = 0;
            weights[IndexOf(5, output)] /= 60_000;
        }

        Create(layer, opset, weights);

        var warning = Assert.Single(_warnings);
        Assert.Contains("1 of the 128 inputs", warning, StringComparison.Ordinal);
        Assert.Contains("index 5.", warning, StringComparison.Ordinal);

        int IndexOf(int input, int output) =>
            isTransposed ? (output * Width) + input : (input * 2 * Width) + output;
    }

    [Fact]
    public void A_row_is_independent_of_its_batch()
    {
        var (_, quantized) = Create("product", 17, Draw(2 * Width * Width));
        var row = Draw(Width);

        var batch = Run(
                quantized,
                [
                    .. row,
                    .. row.Select(value => value * 1e6f),
                    .. new float[Width],
                    .. row[1..],
                    float.NaN,
                ]
            )
            .Chunk(2 * Width)
            .ToList();

        Assert.Equal(Run(quantized, row), batch[0]);
        Assert.All(batch[2], value => Assert.Equal(0, value));
        Assert.All(batch[3], value => Assert.True(float.IsNaN(value)));
    }

    [Fact]
    public void The_largest_products_do_not_saturate()
    {
        var (_, quantized) = Create("product", 17, [.. Enumerable.Repeat(1f, 2 * Width * Width)]);

        Assert.All(Run(quantized, [.. Enumerable.Repeat(1f, 4 * Width)]), value =>
            Assert.Equal(Width, value, 0.001)
        );
    }

    [Fact]
    public void Infinite_weights_are_not_quantized() =>
        Assert.Throws<InvalidDataException>(() =>
            Create("embedding", 17, [float.NegativeInfinity, .. Draw((2 * Width * Width) - 1)])
        );

    private (string Original, string Quantized) Create(string layer, int opset, float[] weights)
    {
        var graph = new GraphProto
        {
            Name = layer,
            Input = { Matrix("x", new() { DimValue = Width }) },
            Output = { Matrix("y", new() { DimParam = "outputs" }) },
        };
        var writer = new GraphWriter(graph);
        writer.Node("Flatten", [AddLayer(writer, layer, weights)], output: "y");
        var model = OnnxModel.Of(
            new ModelProto
            {
                IrVersion = 8,
                Graph = graph,
                OpsetImport = { new OperatorSetIdProto { Version = opset } },
            }
        );
        model.SetMetadata("note", "kept");

        var original = Save("original.onnx");
        _warnings = GraphQuantizer.Quantize(
            model,
            _engine.ReadSignature(original),
            TestContext.Current.CancellationToken
        );
        return (original, Save("quantized.onnx"));

        string Save(string name)
        {
            using var file = File.Create(Path.Combine(_folder.FullName, name));
            model.Write(file);
            return file.Name;
        }
    }

    private string AddLayer(GraphWriter graph, string layer, float[] weights)
    {
        return layer switch
        {
            "product" => Product("x"),
            "shared" => graph.Node("Add", [Product("x"), Product(graph.Node("Relu", ["x"]))]),
            "transposed" => graph.Node("MatMul", ["x", graph.Node("Transpose", [Tall()])]),
            "dense" => Dense(1),
            "scaled dense" => Dense(3),
            "embedding" => graph.Node(
                "Gather",
                [
                    Tall(),
                    graph.Node(
                        "Cast",
                        [graph.Node("Mul", ["x", graph.Floats([], Width)])],
                        [Integer("to", (long)TensorProto.Types.DataType.Int64)]
                    ),
                ]
            ),
            _ => graph.Node(
                layer,
                [
                    graph.Node("Reshape", ["x", graph.Integers(-1, 32, 2, 2)]),
                    graph.Floats(layer == "Conv" ? [256, 32, 2, 2] : [32, 256, 2, 2], weights),
                ]
            ),
        };

        string Tall() => graph.Floats([2 * Width, Width], weights);

        string Product(string x) =>
            graph.Node("MatMul", [x, graph.Floats([Width, 2 * Width], weights)]);

        string Dense(float alpha) =>
            graph.Node(
                "Gemm",
                ["x", Tall(), graph.Floats([2 * Width], Draw(2 * Width))],
                [Integer("transB", 1), Real("alpha", alpha)]
            );
    }

    private static ValueInfoProto Matrix(string name, TensorShapeProto.Types.Dimension columns) =>
        new()
        {
            Name = name,
            Type = new()
            {
                TensorType = new()
                {
                    ElemType = (int)TensorProto.Types.DataType.Float,
                    Shape = new()
                    {
                        Dim =
                        {
                            new TensorShapeProto.Types.Dimension { DimParam = "rows" },
                            columns,
                        },
                    },
                },
            },
        };

    private float[] Run(string path, float[] rows)
    {
        using var session = _engine.Load(path, _engine.ReadSignature(path));
        var input = new InferenceTensor
        {
            Name = "x",
            Datatype = "FP32",
            Shape = [rows.Length / Width, Width],
            Data = MemoryMarshal.AsBytes(rows.AsSpan()).ToArray(),
        };
        return MemoryMarshal.Cast<byte, float>(session.Run([input], [])[0].Data.Span).ToArray();
    }

    private float[] Draw(int count) =>
        [.. Enumerable.Range(0, count).Select(_ => (2 * _random.NextSingle()) - 1)];
}
