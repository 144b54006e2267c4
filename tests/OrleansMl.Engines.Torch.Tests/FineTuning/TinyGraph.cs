using Google.Protobuf;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using static OrleansMl.Core.Graphs.GraphWriter;

namespace OrleansMl.Engines.Torch.Tests.FineTuning;

/// <summary>Builds small ONNX files as another program might have exported them, with seeded weights.</summary>
internal sealed class TinyGraph
{
    public const int Tokens = 6;
    public const int Width = 8;

    private readonly ModelProto _model;
    private readonly GraphWriter _writer;
    private readonly Random _random = new(5);

    private TinyGraph(int opset)
    {
        _model = new ModelProto
        {
            IrVersion = 8,
            Graph = new GraphProto { Name = "tiny" },
            OpsetImport = { new OperatorSetIdProto { Version = opset } },
        };
        _writer = new GraphWriter(_model.Graph);
    }

    /// <summary>Texts whose first token decides the label. The other tokens are noise, and padding follows them.</summary>
    public static MemoryDataset Texts(MemoryDataset rows, Func<int, int>? classOf = null)
    {
        classOf ??= row => row % 3;
        return rows.Vector("input_ids", Tokens, row => [
                    .. Enumerable
                        .Range(0, Tokens)
                        .Select(i =>
                            i == 0 ? 1f + classOf(row)
                            : i < Length(row) ? 5 + (Noise(row, i) % 3)
                            : 0
                        ),
                ])
            .Vector("attention_mask", Tokens, row =>
                [.. Enumerable.Range(0, Tokens).Select(i => i < Length(row) ? 1f : 0)]
            )
            .Text("label", row => new[] { "cat", "ant", "bee", "dog" }[classOf(row)])
            .Text("tags", row => new[] { "x,y", "y,z", "z,x", "x" }[classOf(row)])
            .Boolean("is_cat", row => classOf(row) == 0)
            .Number("size", row => 2.0 * classOf(row));

        static int Length(int row) => 3 + (row % 4);
        static int Noise(int row, int i) => new Random((row * Tokens) + i).Next();
    }

    /// <summary>A text encoder with the output <c>hidden</c>, or with a classifier and the output <c>logits</c>.</summary>
    public static TinyGraph Encoder(
        int? scores = null,
        string? last = null,
        int batch = -1,
        bool dropout = false
    )
    {
        var graph = new TinyGraph(17);
        var writer = graph._writer;
        graph.Input("input_ids", "INT64", batch, -1);
        graph.Input("attention_mask", "INT64", batch, -1);

        var x = writer.Node("Gather", [graph.Weight("embeddings.weight", 30, Width), "input_ids"]);
        foreach (var layer in (string[])["encoder.0", "encoder.1"])
        {
            var product = writer.Node(
                "MatMul",
                [x, graph.Weight($"{layer}.dense.weight", Width, Width)]
            );
            var sum = writer.Node("Add", [product, graph.Weight($"{layer}.dense.bias", Width)]);
            x = writer.Node("Add", [x, writer.Node("Tanh", [sum])]);
        }
        if (dropout)
            x = writer.Node("Dropout", [x, writer.Floats([], 0.2f)]);
        if (scores is not { } count)
            return graph.Output(writer.Node("Identity", [x], output: "hidden"), batch, -1, Width);

        var mask = writer.Node(
            "Unsqueeze",
            [writer.Cast("attention_mask", TensorProto.Types.DataType.Float), writer.Integers(1)]
        );
        var pooled = writer.Node("Flatten", [writer.Node("MatMul", [mask, x])]);
        x = writer.Node("Tanh", [graph.Dense("pooler", pooled, Width, Width)], output: "pooled");
        x = graph.Dense("classifier", x, Width, count);
        return graph.Output(writer.Node(last ?? "Identity", [x], output: "logits"), batch, count);
    }

    /// <summary>A convolutional network for square gray images, at an old opset.</summary>
    public static TinyGraph Convolutional(int side, int scores)
    {
        var graph = new TinyGraph(8);
        var writer = graph._writer;
        graph.Input("input.1", "FP32", -1, 1, side, side);

        var x = writer.Node(
            "Conv",
            [
                writer.Node("Div", ["input.1", writer.Floats([], 255)]),
                graph.Weight("conv.weight", Width, 1, 3, 3),
            ]
        );
        x = writer.Node(
            "Relu",
            [writer.Node("BatchNormalization", [x, .. graph.Normalization("bn", Width)])],
            output: "map"
        );
        x = graph.Dense("fc", writer.Node("Flatten", [x]), Width * (side - 2) * (side - 2), scores);
        return graph.Output(writer.Node("Identity", [x], output: "logits"), -1, scores);
    }

    /// <summary>A network on one matrix of two numbers per row, with an operator of the caller's choice in the middle.</summary>
    public static TinyGraph Table(
        int scores,
        string middle = "Tanh",
        string domain = "",
        params AttributeProto[] attributes
    )
    {
        var graph = new TinyGraph(17);
        graph.Input("X", "FP32", -1, 2);
        if (domain.Length > 0)
            graph._model.OpsetImport.Add(new OperatorSetIdProto { Domain = domain, Version = 1 });

        var x = graph._writer.Node(
            middle,
            [graph.Dense("first", "X", 2, Width)],
            attributes,
            domain: domain
        );
        return graph.Output(
            graph._writer.Node("Identity", [graph.Dense("second", x, Width, scores)], output: "Y"),
            -1,
            scores
        );
    }

    /// <summary>A text classifier of many residual blocks, each with batch normalization and dropout.</summary>
    public static TinyGraph Deep(int blocks, int width)
    {
        var graph = new TinyGraph(17);
        var writer = graph._writer;
        graph.Input("input_ids", "INT64", -1, Tokens);

        var tokens = writer.Node(
            "Gather",
            [graph.Weight("embeddings.weight", 30, width), "input_ids"]
        );
        var x = graph.Dense("first", writer.Node("Flatten", [tokens]), Tokens * width, width);
        for (var i = 0; i < blocks; i++)
        {
            var y = writer.Node(
                "BatchNormalization",
                [
                    graph.Dense($"block.{i}.dense", x, width, width),
                    .. graph.Normalization($"block.{i}.bn", width),
                ]
            );
            y = writer.Node("Dropout", [writer.Node("Tanh", [y]), writer.Floats([], 0.2f)]);
            x = writer.Node("Add", [x, y]);
        }
        return graph.Output(
            writer.Node("Identity", [graph.Dense("classifier", x, width, 3)], output: "logits"),
            -1,
            3
        );
    }

    /// <summary>Returns the FP32 initializers of a file.</summary>
    public static Dictionary<string, float[]> WeightsOf(string path)
    {
        var model = OnnxModel.Read(() => File.OpenRead(path));
        return model
            .Graph.Initializer.Where(tensor => tensor.Type().IsFloat())
            .ToDictionary(tensor => tensor.Name, tensor => model.ReadFloats(tensor));
    }

    /// <summary>Adds an input of one number that no node reads.</summary>
    public TinyGraph WithUnusedInput(string name)
    {
        Input(name, "FP32", -1, 1);
        return this;
    }

    /// <summary>Marks weights as frozen by their author.</summary>
    public TinyGraph Freeze(string prefix)
    {
        var weights = _model
            .Graph.Initializer.Where(tensor => tensor.Name.Contains('.'))
            .ToDictionary(
                tensor => tensor.Name,
                tensor => !tensor.Name.StartsWith(prefix, StringComparison.Ordinal)
            );
        _model.MetadataProps.Add(
            new StringStringEntryProto
            {
                Key = TrainableGraph.ParametersKey,
                Value = System.Text.Json.JsonSerializer.Serialize(weights),
            }
        );
        return this;
    }

    /// <summary>Saves the graph, and returns it as the start of a run.</summary>
    public ImportedGraphInput Import(
        TrainingBench bench,
        Func<ModelSignature, ModelSignature>? describe = null
    )
    {
        var path = bench.NewPath();
        File.WriteAllBytes(path, _model.ToByteArray());
        var signature = TrainingBench.Reference.ReadSignature(path);
        return new ImportedGraphInput
        {
            Version = "imported@1",
            OnnxPath = path,
            Signature = describe?.Invoke(signature) ?? signature,
        };
    }

    private IEnumerable<string> Normalization(string name, int width) =>
        new[] { ("weight", 1f), ("bias", 0f), ("running_mean", 0f), ("running_var", 1f) }.Select(
            array =>
                _writer.Weights(
                    $"{name}.{array.Item1}",
                    [width],
                    [.. Enumerable.Repeat(array.Item2, width)]
                )
        );

    private string Dense(string name, string x, int inputs, int outputs) =>
        _writer.Node(
            "Gemm",
            [x, Weight($"{name}.weight", outputs, inputs), Weight($"{name}.bias", outputs)],
            [Integer("transB", 1)]
        );

    private string Weight(string name, params long[] shape) =>
        _writer.Weights(
            name,
            shape,
            [
                .. Enumerable
                    .Range(0, (int)shape.Aggregate((a, b) => a * b))
                    .Select(_ => (_random.NextSingle() - 0.5f) / 2),
            ]
        );

    private void Input(string name, string datatype, params long[] shape) =>
        _model.Graph.Input.Add(Declare(name, datatype, shape));

    private TinyGraph Output(string name, params long[] shape)
    {
        _model.Graph.Output.Add(Declare(name, "FP32", shape));
        return this;
    }

    private static ValueInfoProto Declare(string name, string datatype, long[] shape) =>
        OnnxExporter.ValueInfo(
            new()
            {
                Name = name,
                Datatype = datatype,
                Shape = shape,
            },
            nameBatch: false
        );
}
