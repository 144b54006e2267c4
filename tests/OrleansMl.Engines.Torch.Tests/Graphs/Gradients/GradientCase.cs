using Microsoft.ML.OnnxRuntime;
using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Engines.Torch.Graphs;
using TorchSharp;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;
using Tensor = TorchSharp.torch.Tensor;

namespace OrleansMl.Engines.Torch.Tests.Graphs.Gradients;

/// <summary>A forward graph with the values of its inputs, parameters and statistics. Its loss is the sum of each output times a seed.</summary>
internal sealed record GradientCase(
    OnnxModel Forward,
    Dictionary<string, Tensor> Values,
    string[] Parameters
)
{
    private const double Tolerance = 1e-3;

    public string[] Statistics { get; init; } = [];

    /// <summary>The inputs that differ in the sample batch.</summary>
    public Dictionary<string, Tensor> Sample { get; init; } = [];

    public bool Dropout { get; init; }

    private string[] Outputs =>
        [
            .. Forward
                .Graph.Output.Where(output => output.Type() is DataType.Float)
                .Select(output => output.Name),
        ];

    /// <summary>Runs a model in ONNX Runtime.</summary>
    public static Dictionary<string, Tensor> Run(
        OnnxModel model,
        Dictionary<string, Tensor> values
    ) =>
        model
            .Graph.Output.Select(output => output.Name)
            .Zip(
                Run(model, values, GraphOptimizationLevel.ORT_ENABLE_ALL, value =>
                    torch
                        .tensor(value.GetTensorDataAsSpan<float>().ToArray())
                        .reshape(value.GetTensorTypeAndShape().Shape)
                )
            )
            .ToDictionary();

    /// <summary>Asserts that each expected tensor is matched, and returns the largest relative error.</summary>
    public static double AssertClose(
        Dictionary<string, Tensor> expected,
        Dictionary<string, Tensor> actual
    )
    {
        // Some gradients, such as that of a key's bias, are zero but for rounding.
        var minNorm = Math.Max(
            1e-6,
            1e-3 * expected.Values.Max(value => ExportedCase.Norm(value.nan_to_num()))
        );
        return expected.Max(pair =>
        {
            var error = ExportedCase.Error(actual[pair.Key], pair.Value, minNorm);
            Assert.True(error <= Tolerance, $"{pair.Key} has the relative error {error:E1}.");
            return error;
        });
    }

    /// <summary>Returns the training graph, whose inputs are <see cref="Values"/>. Those must include <c>seed0</c>, <c>seed1</c> and so on.</summary>
    public OnnxModel Differentiate()
    {
        var model = Forward.Clone();
        var (graph, writer) = (model.Graph, new GraphWriter(model.Graph));
        var terms = Outputs.Select(
            (output, i) =>
                writer.Node(
                    "ReduceSum",
                    [writer.Node("Mul", [output, $"seed{i}"])],
                    [GraphWriter.Integer("keepdims", 0)]
                )
        );
        writer.Node("Sum", [.. terms], output: "loss");
        graph.Output.Clear();
        graph.Output.Add(Declare("loss", []));
        graph.Initializer.RemoveWhere(tensor => Values.ContainsKey(tensor.Name));
        foreach (var name in Values.Keys.Except(graph.Input.Select(input => input.Name)).ToList())
            graph.Input.Add(
                Declare(
                    name,
                    [.. Values[name].shape.Select(size => Sample.ContainsKey(name) ? -1 : size)]
                )
            );

        var sample = Sample.UnionBy(Values, pair => pair.Key).ToDictionary();
        GraphGradients.Add(
            model,
            "loss",
            Parameters,
            Statistics,
            probed => Run(probed, sample, GraphOptimizationLevel.ORT_DISABLE_ALL, Describe),
            Dropout
        );
        return model;

        static ProbedTensor Describe(OrtValue value) =>
            new(
                (DataType)value.GetTensorTypeAndShape().ElementDataType,
                value.GetTensorTypeAndShape().Shape
            );
    }

    /// <summary>Draws the seeds, and compares the gradients and new statistics with those of LibTorch's autograd.</summary>
    public void AssertMatchesInterpreter()
    {
        var held = Parameters
            .Concat(Statistics)
            .ToDictionary(
                name => name,
                name => Values[name].detach().clone().requires_grad_(Parameters.Contains(name))
            );
        string[] inputs = [.. Forward.Graph.Input.Select(input => input.Name).Except(held.Keys)];
        using var compiled = CompiledGraph.Compile(Forward, inputs, Outputs, held, torch.CPU);

        torch.manual_seed(1);
        var loss = torch.tensor(0f);
        foreach (
            var (i, output) in compiled
                .Run([.. inputs.Select(name => Values[name])], training: Statistics.Length > 0)
                .Index()
        )
        {
            Values[$"seed{i}"] = torch.randn(output.shape);
            loss += (output * Values[$"seed{i}"]).sum();
            if (Sample.Count > 0)
                Sample[$"seed{i}"] = torch.ones([.. output.shape.Select(_ => 1L)]);
        }
        loss.backward();

        var actual = Run(Differentiate(), Values);
        AssertClose(
            Parameters.ToDictionary(GraphGradients.GradientOf, name =>
                held[name].grad ?? torch.zeros_like(held[name])
            ),
            actual
        );
        if (Statistics.Length > 0)
            AssertClose(
                Statistics.ToDictionary(GraphGradients.StatisticOf, name => held[name]),
                actual
            );
    }

    private static ValueInfoProto Declare(string name, long[] shape)
    {
        var sizes = shape.Select(size =>
            size < 0 ? new TensorShapeProto.Types.Dimension() : new() { DimValue = size }
        );
        return new()
        {
            Name = name,
            Type = new()
            {
                TensorType = new()
                {
                    ElemType = (int)DataType.Float,
                    Shape = new() { Dim = { sizes } },
                },
            },
        };
    }

    private static T[] Run<T>(
        OnnxModel model,
        Dictionary<string, Tensor> values,
        GraphOptimizationLevel level,
        Func<OrtValue, T> read
    )
    {
        using var file = new MemoryStream();
        model.Write(file);
        using var options = new SessionOptions
        {
            GraphOptimizationLevel = level,
            IntraOpNumThreads = 1,
            LogSeverityLevel = OrtLoggingLevel.ORT_LOGGING_LEVEL_FATAL,
        };
        using var session = new InferenceSession(file.ToArray(), options);
        using var run = new RunOptions();

        var feeds = model.Graph.Input.ToDictionary(input => input.Name, Feed);
        try
        {
            using var results = session.Run(
                run,
                feeds,
                [.. model.Graph.Output.Select(output => output.Name)]
            );
            return [.. results.Select(read)];
        }
        finally
        {
            foreach (var feed in feeds.Values)
                feed.Dispose();
        }

        OrtValue Feed(ValueInfoProto input)
        {
            var tensor = values[input.Name].detach().contiguous();
            var value = OrtValue.CreateAllocatedTensorValue(
                OrtAllocator.DefaultInstance,
                (TensorElementType)input.Type(),
                tensor.shape
            );
            if (tensor.numel() > 0)
                tensor.bytes.CopyTo(value.GetTensorMutableRawData());
            return value;
        }
    }
}
