using System.Runtime.InteropServices;
using Google.Protobuf;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Protobuf;
using OrleansMl.Core.Training.WarmStart;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Torch.Tests.Graphs;

/// <summary>Reading, preparing and writing ONNX files, which a silo does without LibTorch.</summary>
public sealed class GraphFileTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-graph-files-");

    private static Dictionary<string, Func<TestGraph>> Faults =>
        new()
        {
            ["the operator Det (node 'y') is not supported"] = () =>
                Layer("h").Node("Det", "h", "y"),
            ["the operator Det (node 'inner') is not supported"] = () =>
                Layer("h")
                    .Node(
                        "If",
                        "h",
                        "y",
                        ("then_branch", new TestGraph("", "inner").Node("Det", "h", "inner"))
                    ),
            ["Cast (node 'y') is not supported with to = String"] = () =>
                Layer("h").Node("Cast", "h", "y", ("to", (int)DataType.String)),
            ["with activations = [Softsign]"] = () =>
                Layer("h").Node("RNN", "h w w", "y", ("activations", new[] { "Softsign" })),
            ["depends on its own output"] = () =>
                Layer("h").Node("Add", "h y", "z").Node("Neg", "z", "y"),
            ["'y' is defined twice"] = () => Layer("y").Node("Neg", "x", "y"),
            ["'ghost' is neither an input nor computed"] = () =>
                Layer("h").Node("Add", "h ghost", "y"),
            ["needs 64 bytes, but has 4"] = () =>
                new TestGraph()
                    .Add(TensorProtos.Floats("w", [4, 4], [1]))
                    .Node("MatMul", "x w", "y"),
            ["invalid shape"] = () =>
                new TestGraph()
                    .Add(TensorProtos.Floats("w", [1L << 40, 1L << 40], [1]))
                    .Node("MatMul", "x w", "y"),
            ["stored in another file"] = () => External("location", "weights.bin"),
            ["invalid external data entry"] = () => External("orleansml.stored", "0 16 0"),
            ["nested too deeply"] = () =>
                Enumerable
                    .Range(0, 12)
                    .Aggregate(Layer("y"), (inner, _) =>
                        new TestGraph().Node("If", "x", "y", ("then_branch", inner))
                    ),
            ["at most 100,000 can be trained"] = () =>
                Enumerable
                    .Range(0, TrainableGraph.MaxNodes)
                    .Aggregate(Layer("y"), (graph, i) => graph.Node("Neg", "x", $"n{i}")),
        };

    public static TheoryData<string> Reasons => [.. Faults.Keys];

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_model_survives_a_round_trip_with_its_large_tensors_and_unknown_fields()
    {
        var large = new TestGraph().Random("", 100, 100).Graph.Initializer[0];
        var branch = new TestGraph("", "inner").Node("Constant", "", "inner", ("value", large));
        var proto = new TestGraph()
            .Random("w", 100, 100)
            .Random("b", 100)
            .Node("Constant", "", "c", ("value", large))
            .Node("If", "x", "y", ("then_branch", branch))
            .Proto;

        // Field 6 is the model's doc_string, which the schema leaves out.
        byte[] original = [.. proto.ToByteArray(), (6 << 3) | 2, 2, .. "hi"u8];
        var model = OnnxModel.Read(Opener(Save(original)));
        using var written = new MemoryStream();
        model.Write(written);

        var expected = ModelProto.Parser.ParseFrom(original);
        expected.Graph.Node[0].Name = "";
        expected.Graph.Node[0].Attribute[0].T.Name = "c";
        Assert.Equal(expected, ModelProto.Parser.ParseFrom(written.ToArray()));
        Assert.InRange(model.Proto.CalculateSize(), 0, 2_000);
    }

    [Fact]
    public void Half_precision_weights_are_trained_and_written_in_FP32()
    {
        Half[] values = [.. Enumerable.Range(0, 10_000).Select(i => (Half)(i / 1000f))];
        var weights = new TensorProto
        {
            Name = "w",
            DataType = (int)DataType.Float16,
            Dims = { 100, 100 },
            RawData = ByteString.CopyFrom(MemoryMarshal.AsBytes<Half>(values)),
        };
        var graph = Prepare(
            new TestGraph()
                .Add(weights)
                .Node("Cast", "x", "half", ("to", (int)DataType.Float16))
                .Node("MatMul", "half w", "y")
        );
        using var written = new MemoryStream();
        graph.Model.Write(written);
        var read = OnnxModel.Read(Opener(Save(written.ToArray())));

        Assert.True(graph.WasHalfPrecision);
        Assert.Equal((long)DataType.Float, read.Graph.Node[0].Integer("to"));
        Assert.Equal(DataType.Float, read.Graph.Initializer[0].Type());
        Assert.Equal(
            values.Select(value => (float)value),
            read.ReadFloats(read.Graph.Initializer[0])
        );
    }

    [Theory]
    [InlineData(494_000, DataType.Float, true)]
    [InlineData(494_000, DataType.Float16, true)]
    [InlineData(540_000, DataType.Float16, false)]
    public void A_graph_is_trainable_if_its_weights_fit_into_one_file_in_FP32(
        long rows,
        DataType type,
        bool isTrainable
    )
    {
        var length = rows * 1_000 * type.Size();
        var header = new TensorProto
        {
            Name = "w",
            DataType = (int)type,
            Dims = { rows, 1_000 },
        }.ToByteArray();
        byte[] tensor = [.. header, .. ProtobufWriter.Head(TensorProto.RawDataFieldNumber, length)];
        byte[] graph =
        [
            .. new TestGraph().Node("MatMul", "x w", "y").Graph.ToByteArray(),
            .. ProtobufWriter.Head(GraphProto.InitializerFieldNumber, tensor.Length + length),
            .. tensor,
        ];
        var model = new TestGraph().Proto;
        model.Graph = null;
        model.MetadataProps.Add(
            new StringStringEntryProto
            {
                Key = TrainableGraph.ParametersKey,
                Value = """{"w":true}""",
            }
        );
        var path = Save([
            .. model.ToByteArray(),
            .. ProtobufWriter.Head(ModelProto.GraphFieldNumber, graph.Length + length),
            .. graph,
        ]);

        // The weights are a hole in a sparse file.
        using (var file = File.OpenWrite(path))
            file.SetLength(file.Length + length);
        var found = Trainabilities.OfGraph(Opener(path));

        Assert.Equal(isTrainable, found.IsTrainable);
        if (!isTrainable)
            Assert.Contains("bytes in FP32", found.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Weights_inside_a_loop_body_are_parameters()
    {
        var body = new TestGraph("i running state", "running next")
            .Random("kernel", 3, 3)
            .Random("offset", 3)
            .Node("MatMul", "state kernel", "product")
            .Node("Add", "product offset", "next");

        var graph = Prepare(
            new TestGraph().Integers("count", 4).Node("Loop", "count _ x", "y", ("body", body))
        );

        Assert.Null(graph.FindObstacle());
        Assert.Equal(["kernel", "offset"], graph.Parameters.Select(parameter => parameter.Name));
    }

    [Theory]
    [MemberData(nameof(Reasons))]
    public void A_graph_that_cannot_be_trained_gets_a_reason(string reason) =>
        Assert.Contains(
            reason,
            FindProblem(Faults[reason]().Proto.ToByteArray()),
            StringComparison.Ordinal
        );

    [Fact]
    public void Damaged_bytes_give_a_reason_or_a_usable_graph()
    {
        var bytes = Layer("h")
            .Random("b", 4)
            .Node("Identity", "b", "alias")
            .Node("Add", "h alias", "n")
            .Node("BatchNormalization", "n b b b b", "y")
            .Proto.ToByteArray();
        var random = new Random(1);

        var problems = Enumerable
            .Range(0, 1_500)
            .Count(i =>
            {
                var damaged = i < bytes.Length ? bytes[..i] : [.. bytes];
                if (i >= bytes.Length)
                    damaged[random.Next(bytes.Length)] = (byte)random.Next(i % 2 == 0 ? 64 : 256);
                return FindProblem(damaged) is not null;
            });

        Assert.InRange(problems, bytes.Length, 1_499);
    }

    [Fact]
    public void A_small_file_cannot_expand_into_much_memory()
    {
        // A million empty initializers, of two bytes each.
        var graph = ByteString.CopyFrom([
            .. Enumerable
                .Repeat<byte[]>([(GraphProto.InitializerFieldNumber << 3) | 2, 0], 1_000_000)
                .SelectMany(field => field),
        ]);
        using var file = new MemoryStream();
        using (var output = new CodedOutputStream(file, leaveOpen: true))
        {
            output.WriteTag(ModelProto.GraphFieldNumber, WireFormat.WireType.LengthDelimited);
            output.WriteBytes(graph);
        }

        Assert.Contains(
            "take more than 128 MiB",
            FindProblem(file.ToArray()),
            StringComparison.Ordinal
        );
    }

    private static TestGraph Layer(string output) =>
        new TestGraph().Random("w", 4, 4).Node("MatMul", "x w", output);

    private static TestGraph External(string key, string value) =>
        new TestGraph()
            .Add(
                new TensorProto
                {
                    Name = "w",
                    DataType = (int)DataType.Float,
                    Dims = { 2, 2 },
                    ExternalData =
                    {
                        new StringStringEntryProto { Key = key, Value = value },
                    },
                }
            )
            .Node("MatMul", "x w", "y");

    private TrainableGraph Prepare(TestGraph graph) =>
        TrainableGraph.Read(Opener(Save(graph.Proto.ToByteArray())));

    private string? FindProblem(byte[] file)
    {
        try
        {
            return TrainableGraph.Read(Opener(Save(file))).FindObstacle();
        }
        catch (InvalidDataException error)
        {
            return error.Message;
        }
    }

    private static Func<Stream> Opener(string path) => () => File.OpenRead(path);

    private string Save(byte[] bytes)
    {
        var path = Path.Combine(_folder.FullName, "model.onnx");
        File.WriteAllBytes(path, bytes);
        return path;
    }
}
