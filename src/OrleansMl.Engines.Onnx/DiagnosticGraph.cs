using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Graphs.Running;
using OrleansMl.Updates.Numbers;
using static OrleansMl.Core.Graphs.GraphWriter;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Engines.Onnx;

/// <summary>The image encoder of <c>oml doctor --gpu</c>, with random weights: two convolutions and one layer of attention. It needs no worker.</summary>
public static class DiagnosticGraph
{
    /// <summary>The size of the batch.</summary>
    public const int Rows = 8;

    private const int Side = 32;
    private const int Width = 32;
    private const int Tokens = Side / 4 * (Side / 4);

    /// <summary>Returns a batch of random images.</summary>
    public static InferenceTensor[] CreateBatch() =>
        [
            new()
            {
                Name = "image",
                Datatype = "FP32",
                Shape = [Rows, 3, Side, Side],
                Data = MemoryMarshal
                    .AsBytes(Draw(seed: 0, Rows * 3 * Side * Side, limit: 1).AsSpan())
                    .ToArray(),
            },
        ];

    /// <summary>Writes the ONNX file.</summary>
    public static void Write(string path)
    {
        var graph = new GraphProto { Name = "doctor" };
        graph.Input.Add(GraphValues.Batched("image", DataType.Float, [3, Side, Side]));
        graph.Output.Add(GraphValues.Batched("embedding", DataType.Float, [Width]));
        AddLayers(graph);

        var model = new ModelProto { IrVersion = 8, Graph = graph };
        model.OpsetImport.Add(new OperatorSetIdProto { Domain = "", Version = 17 });
        using var file = File.Create(path);
        OnnxModel.Of(model).Write(file);
    }

    private static void AddLayers(GraphProto graph)
    {
        var writer = new GraphWriter(graph);
        var features = Convolve(Convolve("image", 3), Width);
        var tokens = Transpose(
            writer.Node("Reshape", [features, writer.Integers(-1, Width, Tokens)])
        );

        var scale = writer.Floats([Width], [.. Enumerable.Repeat(1f, Width)]);
        var normalized = writer.Node("LayerNormalization", [tokens, scale]);
        var scores = writer.Node("MatMul", [Project(normalized), Transpose(Project(normalized))]);
        var scaled = writer.Node("Mul", [scores, writer.Floats([], 1 / MathF.Sqrt(Width))]);
        var attended = writer.Node(
            "MatMul",
            [writer.Node("Softmax", [scaled]), Project(normalized)]
        );
        writer.Node(
            "ReduceMean",
            [writer.Node("Add", [tokens, attended])],
            [IntegerList("axes", 1), Integer("keepdims", 0)],
            output: "embedding"
        );

        string Convolve(string input, int channels)
        {
            var convolved = writer.Node(
                "Conv",
                [input, Weights([Width, channels, 3, 3], fanIn: channels * 9)],
                [IntegerList("strides", 2, 2), IntegerList("pads", 1, 1, 1, 1)]
            );
            return writer.Node("Relu", [convolved]);
        }

        string Project(string input) =>
            writer.Node("MatMul", [input, Weights([Width, Width], fanIn: Width)]);

        string Transpose(string input) =>
            writer.Node("Transpose", [input], [IntegerList("perm", 0, 2, 1)]);

        string Weights(long[] shape, int fanIn)
        {
            var number = graph.Initializer.Count + 1;
            var count = (int)shape.Aggregate((product, size) => product * size);
            return writer.Weights(
                $"weights.{number}",
                shape,
                Draw(number, count, MathF.Sqrt(6f / fanIn))
            );
        }
    }

    private static float[] Draw(int seed, int count, float limit)
    {
        var random = new SplitMix64((ulong)seed);
        var values = new float[count];
        for (var i = 0; i < count; i++)
            values[i] = limit * ((random.NextBelow(2_001) / 1_000f) - 1);
        return values;
    }
}
