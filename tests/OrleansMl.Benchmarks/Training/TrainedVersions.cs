using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Onnx;
using OrleansMl.Engines.Torch;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Benchmarks.Training;

/// <summary>A chain of warm-started versions trained on a growing dataset, evaluated through their ONNX files.</summary>
internal sealed class TrainedVersions(GrowingFashion dataset) : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-bench-");

    /// <summary>The versions, with the processor time of each.</summary>
    public List<(TrainingOutcome Outcome, TimeSpan Spent)> All { get; } = [];

    /// <summary>Trains on a dataset version. Every run after the first warm-starts from the previous one.</summary>
    public TrainingOutcome Train(string model, int version, string more)
    {
        using var observer = new BenchObserver();
        var manifest = dataset.At(version);
        var start =
            All.Count == 0
                ? null
                : new WarmStartInput
                {
                    Version = $"fashion@{All.Count}",
                    OnnxPath = All[^1].Outcome.OnnxPath,
                    WeightsPath = All[^1].Outcome.WeightsPath,
                    Dataset = dataset.At(version - 1).Id,
                };
        var before = Process.GetCurrentProcess().TotalProcessorTime;
        var outcome = new TorchTrainingEngine(dataset, TimeProvider.System).Train(
            new TrainingJob
            {
                Config = $$"""
                model: fashion
                dataset: fashion
                {{(start is null ? "" : "start_from: fashion\nrows: new")}}
                {{more}}
                input_features:
                  - { name: image, type: image, encoder: {{TrainingModels.Encoder(model)}} }
                output_features: [{ name: label, type: category }]
                """,
                Dataset = manifest,
                ShardPaths = [.. manifest.Shards.Select((_, i) => $"{i}")],
                ScratchDirectory = Path.Combine(_folder.FullName, $"{All.Count}"),
                Device = "cpu:0",
                Start = start,
            },
            observer
        );
        All.Add((outcome, Process.GetCurrentProcess().TotalProcessorTime - before));
        return outcome;
    }

    /// <summary>Computes a model version's accuracy on one increment's test images.</summary>
    /// <param name="part">The dataset version that brought the images.</param>
    /// <param name="among">The candidate classes; null for all.</param>
    public double AccuracyOf(TrainingOutcome outcome, int part, int[]? among = null)
    {
        using var services = new ServiceCollection()
            .AddLogging()
            .AddOnnxEngine()
            .BuildServiceProvider();
        using var session = services
            .GetRequiredService<IInferenceEngine>()
            .Load(outcome.OnnxPath, outcome.Signature!);
        var (pixels, labels) = dataset.TestsOf(part);
        var answer = session.Run(
            [
                new InferenceTensor
                {
                    Name = "image",
                    Datatype = "UINT8",
                    Shape = [labels.Length, 28, 28, 1],
                    Data = pixels,
                },
            ],
            ["label_probabilities"]
        )[0];
        var chances = MemoryMarshal.Cast<byte, float>(answer.Data.Span).ToArray();
        var classes = (int)answer.Shape[1];
        return labels
            .Select(
                (label, row) =>
                    label
                    == long.Parse(
                        outcome.Signature!.ClassLabels[
                            (among ?? [.. Enumerable.Range(0, classes)]).MaxBy(c =>
                                chances[(row * classes) + c]
                            )
                        ]
                    )
                        ? 1.0
                        : 0
            )
            .Average();
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
