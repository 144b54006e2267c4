using System.Text.Json;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Jobs.Checks;
using OrleansMl.Devices;
using OrleansMl.Devices.Graphs;
using OrleansMl.Engines.Torch.Simulation;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Worker.Simulation;

/// <summary>Trains one simulated device on random images, with the device SDK's trainer.</summary>
internal static class LocalTrainingCheck
{
    private const int Examples = 128;

    private static readonly DevicePlan Plan = new()
    {
        Revision = 1,
        Model = new DevicePlanModel { Tensors = [] },
        Work = new DeviceWork
        {
            Epochs = 1,
            Batch = 32,
            LearningRate = 0.02,
            MaxExamples = Examples,
        },
    };

    /// <summary>Returns the update of one round, and its speed.</summary>
    public static Measurement Measure(LocalTrainingCheckJob job, GpuPackage? gpu, TimeProvider time)
    {
        var folder = Path.GetDirectoryName(job.PackagePath)!;
        var package = Read<DevicePackage>(job.PackagePath);
        var manifest = Read<DeviceManifest>(Path.Combine(folder, package.Manifest.Sha256.Hex));
        var file = SafetensorsFile.Read(Path.Combine(folder, package.Weights.Hex));
        var layout = UpdateLayout.Of([
            .. file.Tensors.Select(tensor => new ParameterSpec(
                tensor.Name,
                tensor.Shape,
                Trained: true
            )),
        ]);
        var start = RoundFile.Read(file, layout);
        var examples = DrawExamples(manifest);

        using var model = new GraphModel(manifest, folder, threads: 1, featureBytes: 0)
        {
            Backend = gpu is null ? null : new GpuBackend(gpu),
        };
        return Measurement.Take(time, Examples, Train);

        float[] Train()
        {
            var task = new LocalTask
            {
                Job = "doctor",
                Round = 1,
                Plan = Plan,
                Weights = new DeviceWeights(layout, [.. start]),
                Base = start,
                Remaining = TimeSpan.MaxValue,
            };
            new GraphTrainer(model, examples, task, new Interruption(CancellationToken.None)).Run();
            return [.. task.Weights.Values.Zip(start, (after, before) => after - before)];
        }
    }

    private static Example[] DrawExamples(DeviceManifest manifest)
    {
        var input = manifest.Inputs[0];
        var target = manifest.Targets[0];
        var size = input.Resize!;
        var random = new SplitMix64(1);

        var examples = new Example[Examples];
        for (var i = 0; i < examples.Length; i++)
        {
            var pixels = new byte[size.Height * size.Width * size.Channels];
            for (var j = 0; j < pixels.Length; j++)
                pixels[j] = (byte)random.NextBelow(256);

            examples[i] = new Example
            {
                [input.Name] = new DecodedImage(pixels, size.Width, size.Height),
                [target.Name] = target.Classes![i % target.Classes.Count],
            };
        }
        return examples;
    }

    private static T Read<T>(string path) =>
        JsonSerializer.Deserialize<T>(File.ReadAllBytes(path), ContractsJson.Options)!;
}
