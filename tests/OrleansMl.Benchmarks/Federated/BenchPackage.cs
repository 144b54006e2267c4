using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Benchmarks.Training;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Graphs.Running;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Devices;
using OrleansMl.Engines.Onnx;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Updates.Safetensors;
using OrleansMl.Worker.Packaging;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>A folder with the files that a job would send to its devices, and random examples for them.</summary>
internal sealed class BenchPackage
{
    // peers/devices_torch.py uses the same sizes.
    private const int SequenceLength = 64;
    private const int Classes = 10;

    private readonly string _folder;
    private readonly Random _random = new(1);

    public BenchPackage(string folder)
    {
        _folder = folder;
        Package = Read<DevicePackage>(PackageRequest.ResultFile);
        Manifest = Read<DeviceManifest>(Package.Manifest.Sha256.Hex);
        Weights = SafetensorsFile.Read(Path.Combine(folder, Package.Weights.Hex));
    }

    public DevicePackage Package { get; }

    public DeviceManifest Manifest { get; }

    public SafetensorsFile Weights { get; }

    /// <summary>Derives the files from the folder's <c>model.onnx</c> as a worker does.</summary>
    public static BenchPackage Build(string folder, ModelTuning tuning)
    {
        var label = new DeclaredOutput
        {
            Name = "label",
            Type = FeatureType.Category,
            Classes = [.. Enumerable.Range(0, Classes).Select(i => $"{i}")],
        };
        var path = Path.Combine(folder, "model.onnx");
        using var services = new ServiceCollection()
            .AddLogging()
            .AddOnnxEngine()
            .BuildServiceProvider();
        using var observer = new BenchObserver();
        var job = new PackageJob
        {
            Tuning = (tuning with { Outputs = [label] }).ToJson(),
            Seed = 1,
            Start = new ImportedGraphInput
            {
                Version = "bench@1",
                OnnxPath = path,
                Signature = services.GetRequiredService<IInferenceEngine>().ReadSignature(path),
            },
            ScratchDirectory = folder,
        };
        PackageBuilder.Run(job, services.GetRequiredService<IGraphRunner>(), observer);
        return new BenchPackage(folder);
    }

    public Example DrawExample()
    {
        var example = new Example { ["label"] = _random.Next(Classes) };
        foreach (var input in Manifest.Inputs)
            example[input.Name] = input.Resize is { } size
                ? new DecodedImage(
                    Array.ConvertAll(Draw(input), value => (byte)value),
                    size.Width,
                    size.Height
                )
                : Draw(input);
        return example;
    }

    /// <summary>Writes the files that <c>run_in_browser.mjs</c> reads.</summary>
    public void WriteForBrowser(int batch)
    {
        var inputs = Weights.Tensors.ToDictionary(
            tensor => tensor.Name,
            tensor => Tensor("FP32", tensor.Shape, tensor.AsSingles().ToArray())
        );
        foreach (var input in Manifest.Inputs)
            inputs[input.Tensor!] = Tensor(
                input.Datatype,
                [batch, .. ShapeOf(input)],
                Enumerable.Range(0, batch).SelectMany(_ => Draw(input))
            );
        inputs[Manifest.Targets[0].Tensor] = Tensor("INT64", [batch], new long[batch]);

        var frozen = Manifest.Frozen.Select(file => file.Sha256.Hex);
        File.WriteAllText(
            Path.Combine(_folder, "case.json"),
            JsonSerializer.Serialize(new { inputs, frozen })
        );
        File.Copy(
            Path.Combine(_folder, Manifest.Training.Sha256.Hex),
            Path.Combine(_folder, "training.onnx")
        );

        static object Tensor(string datatype, IReadOnlyList<long> dims, object data) =>
            new
            {
                type = datatype == "FP32" ? "float32" : datatype.ToLowerInvariant(),
                dims,
                data,
            };
    }

    private static long[] ShapeOf(DeviceInput input) =>
        input.Resize is { } size ? [size.Height, size.Width, size.Channels] : [SequenceLength];

    private long[] Draw(DeviceInput input) =>
        [
            .. Enumerable
                .Range(0, (int)ShapeOf(input).Aggregate((product, size) => product * size))
                .Select(_ => input.Name == "attention_mask" ? 1L : _random.Next(256)),
        ];

    private T Read<T>(string name) =>
        JsonSerializer.Deserialize<T>(
            File.ReadAllBytes(Path.Combine(_folder, name)),
            ContractsJson.Options
        )!;
}
