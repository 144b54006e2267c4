using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Graphs;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Updates.Safetensors;
using TorchSharp;

namespace OrleansMl.Benchmarks.Training;

/// <summary>Our side of <see cref="GraphsBench"/>: training steps of an ONNX file, in a process of its own.</summary>
internal static class GraphsChild
{
    public const string Name = "graphs";

    // peers/graphs_torch.py uses the same sizes.
    private const int Classes = 10;
    private const int ImageSize = 224;
    private const int SequenceLength = 128;
    private const int Vocabulary = 30522;
    private const int WarmUpSteps = 2;

    private const double Mebibyte = 1 << 20;

    /// <summary>Takes the model's name, its file, the batch size and the number of steps, and prints a line of JSON.</summary>
    public static int Run(string[] args)
    {
        var batch = int.Parse(args[2], CultureInfo.InvariantCulture);
        var steps = int.Parse(args[3], CultureInfo.InvariantCulture);
        using var scope = torch.NewDisposeScope();
        torch.manual_seed(1);
        var idle = Environment.WorkingSet;

        var graph = TrainableGraph.Read(() => File.OpenRead(args[1]));
        using var parameters = new NetworkParameters([
            .. graph.Parameters.Select(parameter => Load(graph, parameter)),
        ]);
        using var compiled = CompiledGraph.Compile(
            graph.Model,
            [.. graph.Model.Graph.Input.Select(input => input.Name)],
            graph.FloatOutputs,
            parameters.All.ToDictionary(
                parameter => parameter.Spec.Name,
                parameter => parameter.Tensor
            ),
            torch.CPU
        );
        var config = new TrainerConfig
        {
            Optimizer = new OptimizerConfig { Kind = OptimizerKind.AdamW, WeightDecay = 0.01 },
        };
        using var optimizer = Optimizer.Create(config, parameters, torch.CPU);
        var (inputs, targets) = (InputsOf(args[0], batch), torch.randint(Classes, [batch]));

        var start = TimeSpan.Zero;
        for (var step = 0; step < WarmUpSteps + steps; step++)
        {
            if (step == WarmUpSteps)
                start = Environment.CpuUsage.TotalTime;

            using var stepScope = torch.NewDisposeScope();
            torch
                .nn.functional.cross_entropy(compiled.Run(inputs, training: true)[0], targets)
                .backward();
            optimizer.Step(1e-4, step + 1);
        }

        var seconds = (Environment.CpuUsage.TotalTime - start).TotalSeconds;
        using var self = Process.GetCurrentProcess();
        var result = new Dictionary<string, double>
        {
            ["speed"] = batch * steps / seconds,
            ["peak"] = self.PeakWorkingSet64 / Mebibyte,
            ["growth"] = (self.PeakWorkingSet64 - idle) / Mebibyte,
            ["parameters"] = parameters.Trained.Sum(parameter => parameter.Spec.Elements),
        };
        Console.WriteLine(JsonSerializer.Serialize(result));
        return 0;
    }

    private static NetworkParameter Load(TrainableGraph graph, GraphParameter parameter)
    {
        var isTrained = parameter.StatisticOf is null;
        var tensor = GraphTensors.Load(graph.Model, graph.Index.InitializerOf(parameter.Name)!);
        return new NetworkParameter(
            new ParameterSpec(parameter.Name, parameter.Shape, isTrained),
            tensor.requires_grad_(isTrained)
        );
    }

    private static torch.Tensor[] InputsOf(string model, int batch)
    {
        if (model == "resnet")
            return [torch.randn(batch, 3, ImageSize, ImageSize)];

        var mask = torch.ones([batch, SequenceLength], torch.ScalarType.Int64);
        mask[0].narrow(0, SequenceLength / 2, SequenceLength / 2).zero_();
        return [torch.randint(1, Vocabulary, mask.shape), mask];
    }
}
