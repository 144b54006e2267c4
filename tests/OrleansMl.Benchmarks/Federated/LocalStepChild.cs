using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices;
using OrleansMl.Devices.Graphs;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>Our side of <see cref="LocalStepPart"/>: the .NET SDK's trainer in a process of its own, from raw examples to updated weights.</summary>
internal static class LocalStepChild
{
    public const string Name = "local-step";

    private const int WarmUpSteps = 2;
    private const double Mebibyte = 1 << 20;

    /// <summary>Takes the package's folder, the batch size and the number of steps, and prints a line of JSON.</summary>
    public static int Run(string[] args)
    {
        var package = new BenchPackage(args[0]);
        var batch = int.Parse(args[1], CultureInfo.InvariantCulture);
        var steps = int.Parse(args[2], CultureInfo.InvariantCulture);
        var layout = UpdateLayout.Of([
            .. package.Weights.Tensors.Select(tensor => new ParameterSpec(
                tensor.Name,
                tensor.Shape,
                Trained: true
            )),
        ]);
        var weights = new DeviceWeights(layout, RoundFile.Read(package.Weights, layout, ""));
        using var model = new GraphModel(package.Manifest, args[0], threads: 1, featureBytes: 0);

        Train(WarmUpSteps);
        var elapsed = Train(steps);

        using var self = Process.GetCurrentProcess();
        Console.WriteLine(
            JsonSerializer.Serialize(
                new
                {
                    milliseconds = elapsed.TotalMilliseconds / steps,
                    peak = self.PeakWorkingSet64 / Mebibyte,
                    parameters = weights.Values.Length,
                }
            )
        );
        return 0;

        TimeSpan Train(int count)
        {
            Example[] examples =
            [
                .. Enumerable.Range(0, batch * count).Select(_ => package.DrawExample()),
            ];
            var work = new DeviceWork
            {
                Epochs = 1,
                Batch = batch,
                LearningRate = 1e-3,
                MaxExamples = examples.Length,
            };
            var task = new LocalTask
            {
                Job = "bench",
                Round = 1,
                Plan = new DevicePlan
                {
                    Revision = 1,
                    Model = new DevicePlanModel { Tensors = [] },
                    Work = work,
                },
                Weights = weights,
                Base = weights.Values.ToArray(),
                Remaining = TimeSpan.MaxValue,
            };

            var start = Environment.CpuUsage.TotalTime;
            new GraphTrainer(model, examples, task, new Interruption(CancellationToken.None)).Run();
            return Environment.CpuUsage.TotalTime - start;
        }
    }
}
