using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Onnx;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Tests.Training;

/// <summary>Runs trainings in a folder of its own.</summary>
internal sealed class TrainingBench : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-training-");
    private int _runs;

    /// <summary>The serving engine.</summary>
    public static IInferenceEngine Reference { get; } =
        new ServiceCollection()
            .AddLogging()
            .AddSingleton(TimeProvider.System)
            .AddOnnxEngine()
            .BuildServiceProvider()
            .GetRequiredService<IInferenceEngine>();

    public static TorchTrainingEngine Engine(
        MemoryDataset dataset,
        TorchTrainingOptions? options = null
    ) => new(dataset, TimeProvider.System, options, Reference);

    public string NewPath() => Path.Combine(_folder.FullName, $"{++_runs}");

    public TrainingJob Job(
        MemoryDataset dataset,
        string config,
        string? resumeFrom = null,
        StartInput? start = null
    ) =>
        new()
        {
            Start = start,
            Config = config,
            Dataset = dataset.Manifest,
            ShardPaths = [.. dataset.Manifest.Shards.Select((_, i) => $"{i}")],
            ResumeFrom = resumeFrom,
            ScratchDirectory = NewPath(),
            Device = "cpu:0",
        };

    public TrainingOutcome Train(
        MemoryDataset dataset,
        string config,
        RecordingObserver observer,
        string? resumeFrom = null,
        StartInput? start = null,
        params int[] pauses
    ) =>
        Engine(dataset)
            .Train(Job(dataset, config, resumeFrom, start) with { Pauses = pauses }, observer);

    /// <summary>A training's model as the start of another one.</summary>
    public static WarmStartInput StartOf(TrainingOutcome outcome, MemoryDataset dataset) =>
        new()
        {
            Version = "before@1",
            OnnxPath = outcome.OnnxPath,
            WeightsPath = outcome.WeightsPath,
            Dataset = dataset.Manifest.Id,
        };

    /// <summary>A fine-tuned graph as the start of another training.</summary>
    public static ImportedGraphInput GraphOf(TrainingOutcome outcome, MemoryDataset dataset) =>
        new()
        {
            Version = "before@1",
            OnnxPath = outcome.OnnxPath,
            Signature = outcome.Signature!,
            OptimizerStatePath = outcome.WeightsPath,
            Dataset = dataset.Manifest.Id,
        };

    /// <summary>Checks that the serving engine reproduces the trained model's golden outputs.</summary>
    public static void CheckExport(TrainingOutcome outcome) =>
        GoldenCheck.Verify(
            RunExport(outcome),
            GoldenSample.Parse(File.ReadAllBytes(outcome.GoldenPath))
        );

    /// <summary>Returns the exported model's predictions for the golden rows.</summary>
    public static IReadOnlyList<InferenceTensor> RunExport(TrainingOutcome outcome)
    {
        using var session = Reference.Load(outcome.OnnxPath, outcome.Signature!);
        var sample = GoldenSample.Parse(File.ReadAllBytes(outcome.GoldenPath));
        return session.Run(sample.Inputs, [.. sample.Outputs.Select(output => output.Name)]);
    }

    public static string Sha256(string path) =>
        Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(path)));

    public void Dispose() => _folder.Delete(recursive: true);
}
