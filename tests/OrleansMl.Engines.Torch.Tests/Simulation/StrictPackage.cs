using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Simulation;
using OrleansMl.Engines.Torch.Tests.Acceleration;
using OrleansMl.Engines.Torch.Tests.Packaging;
using OrleansMl.Worker.Packaging;

namespace OrleansMl.Engines.Torch.Tests.Simulation;

/// <summary>Runs a package's graphs on the <see cref="StrictAccelerator"/>, as a simulation does on a GPU slot.</summary>
internal sealed class StrictPackage(TestPackage package, GpuPackage gpu)
{
    public GpuPackage Gpu => gpu;

    public static void Use(TestPackage package, Action<StrictPackage> test) =>
        GpuPackage.Use(
            new PackageJob { Start = null!, Device = "cuda:0" },
            package.Folder,
            gpu =>
            {
                test(new StrictPackage(package, gpu!));
                return true;
            },
            StrictAccelerator.Options
        );

    /// <summary>Requires that the graphs of training give ONNX Runtime's outputs on the device, before and after some steps.</summary>
    public static void AssertAgrees(TestPackage package, IReadOnlyList<InferenceTensor> examples) =>
        Use(package, strict =>
        {
            var manifest = package.Manifest;
            for (var pass = 0; pass < 2; pass++)
            {
                foreach (
                    var graph in new[]
                    {
                        manifest.Features,
                        manifest.Training,
                        manifest.Evaluation,
                    }.OfType<DeviceFile>()
                )
                {
                    var (expected, actual) = strict.Run(graph, examples);
                    Assert.Empty(strict.Gpu.Warnings);
                    Assert.Equal(
                        expected.SelectMany(PackageGraphs.FloatsOf),
                        actual!.SelectMany(PackageGraphs.FloatsOf),
                        (a, b) => Math.Abs(a - b) < 1e-4 * (1 + Math.Abs(a))
                    );
                }
                package.Train(examples, steps: 2, rate: 0.1f);
            }

            // The graphs share the frozen tensors.
            Assert.InRange(
                strict.Gpu.FrozenBytes,
                Math.Min(1, manifest.Frozen.Count),
                manifest.Frozen.Sum(file => file.Bytes)
            );
        });

    /// <summary>Returns a graph's outputs in ONNX Runtime, and on the device unless it declines.</summary>
    /// <param name="distort">Changes what the package is told that ONNX Runtime computed.</param>
    public (InferenceTensor[] Expected, InferenceTensor[]? Actual) Run(
        DeviceFile graph,
        IReadOnlyList<InferenceTensor> examples,
        Func<InferenceTensor, InferenceTensor>? distort = null
    )
    {
        List<InferenceTensor> inputs = [.. examples, .. PackageGraphs.ToInputs(package.Weights)];
        if (package.Manifest.Features is { } encoder && encoder != graph)
            inputs.AddRange(OnCpu(encoder, examples));

        var expected = OnCpu(graph, inputs);
        return (
            expected,
            gpu.Run(graph, inputs, [.. expected.Select(output => output.Name)], () =>
                [.. expected.Select(distort ?? (same => same))]
            )
        );
    }

    private InferenceTensor[] OnCpu(DeviceFile graph, IReadOnlyList<InferenceTensor> inputs) =>
        [.. TestPackage.Runner.Run(Path.Combine(package.Folder, graph.Sha256.Hex), [inputs])[0]];
}
