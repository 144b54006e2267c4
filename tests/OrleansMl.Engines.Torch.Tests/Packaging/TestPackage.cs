using System.Runtime.InteropServices;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Graphs.Running;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Engines.Onnx;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Packaging;
using OrleansMl.Updates.Safetensors;
using OrleansMl.Worker.Packaging;

namespace OrleansMl.Engines.Torch.Tests.Packaging;

/// <summary>Builds a package, and uses its files as a device and the cluster's rounds do.</summary>
internal sealed class TestPackage
{
    private readonly StartInput _start;

    public TestPackage(
        string folder,
        StartInput start,
        string keys = "",
        IReadOnlyList<EncoderFile>? encoders = null,
        IGraphRunner? runner = null
    )
    {
        (Folder, _start) = (folder, start);
        Assert.True(
            Document.TryRead(
                $"{{ {keys} }}",
                TrainingConfigLimits.Default,
                (ModelTuning read, DocumentParseContext _) => read,
                out var tuning,
                out var errors
            ),
            string.Join('\n', errors)
        );
        using var observer = new RecordingObserver();
        PackageBuilder.Run(
            new PackageJob
            {
                Start = start,
                Encoders = encoders ?? [],
                Tuning = tuning.ToJson(),
                Seed = 1,
                ScratchDirectory = folder,
            },
            runner ?? Runner,
            observer
        );

        Package = Read<DevicePackage>(PackageRequest.ResultFile);
        Manifest = Read<DeviceManifest>(Package.Manifest.Sha256.Hex);
        Weights =
        [
            .. SafetensorsFile
                .Read(PathOf(Package.Weights))
                .Tensors.Select(tensor => new NamedParameter(
                    tensor.Name,
                    tensor.Shape,
                    tensor.AsSingles().ToArray()
                )),
        ];
    }

    public static IGraphRunner Runner { get; } =
        new ServiceCollection()
            .AddOnnxEngine()
            .BuildServiceProvider()
            .GetRequiredService<IGraphRunner>();

    public string Folder { get; }

    public DevicePackage Package { get; }

    public DeviceManifest Manifest { get; }

    public List<NamedParameter> Weights { get; set; }

    public static InferenceTensor Tensor<T>(
        string name,
        string datatype,
        long[] shape,
        params T[] values
    )
        where T : struct =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = shape,
            Data = MemoryMarshal.AsBytes<T>(values).ToArray(),
        };

    /// <summary>Returns a graph's FP32 outputs.</summary>
    public Dictionary<string, float[]> Run(
        DeviceFile graph,
        IReadOnlyList<InferenceTensor> examples
    )
    {
        var features = Manifest.Features is { } frozen
            ? Runner.Run(PathOf(frozen.Sha256), [examples])[0]
            : [];
        return Runner
            .Run(
                PathOf(graph.Sha256),
                [
                    [.. examples, .. features, .. PackageGraphs.ToInputs(Weights)],
                ]
            )[0]
            .Where(output => output.Datatype == "FP32")
            .ToDictionary(output => output.Name, PackageGraphs.FloatsOf);
    }

    public void Train(IReadOnlyList<InferenceTensor> examples, int steps, float rate)
    {
        for (var step = 0; step < steps; step++)
        {
            var outputs = Run(Manifest.Training, examples);
            Weights = Weights.ConvertAll(weight =>
                weight with
                {
                    Values = outputs.GetValueOrDefault($"statistic/{weight.Name}")
                        ??
                        [
                            .. weight
                                .Values.ToArray()
                                .Zip(outputs[$"gradient/{weight.Name}"], (value, gradient) =>
                                    value - (rate * gradient)
                                ),
                        ],
                }
            );
        }
    }

    /// <summary>Writes the version of the current weights.</summary>
    public StartInput Register()
    {
        var weights = Path.Combine(Folder, "version.safetensors");
        StartInput version = _start is ImportedGraphInput graph
            ? graph with
            {
                Signature = Package.Signature,
                OptimizerStatePath = weights,
            }
            : (WarmStartInput)_start with
            {
                WeightsPath = weights,
            };
        version = version with { OnnxPath = Path.Combine(Folder, "version.onnx") };
        VersionFiles.Write(
            PathOf(Package.Onnx),
            PathOf(Package.AllWeights),
            PathOf(new PackageFolder(Folder).Store(Weights).Sha256),
            version.OnnxPath,
            weights
        );
        return version;
    }

    /// <summary>Requires that a version answers a request as the device predicts the same examples.</summary>
    public void AssertPredictsLike(
        StartInput version,
        IReadOnlyList<InferenceTensor> request,
        IReadOnlyList<InferenceTensor> examples
    )
    {
        var local = Run(Manifest.Inference, examples);
        using var session = TrainingBench.Reference.Load(version.OnnxPath, Package.Signature);
        Assert.NotEmpty(local);
        Assert.All(session.Run(request, [.. local.Keys]), served =>
            Assert.Equal(local[served.Name], PackageGraphs.FloatsOf(served), (a, b) =>
                Math.Abs(a - b) < 1e-4 * (1 + Math.Abs(a))
            )
        );
    }

    private string PathOf(ArtifactId file) => Path.Combine(Folder, file.Hex);

    private T Read<T>(string name) =>
        JsonSerializer.Deserialize<T>(
            File.ReadAllBytes(Path.Combine(Folder, name)),
            ContractsJson.Options
        )!;
}
