using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Training;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Simulation;

/// <summary>
/// Runs the graphs of a federated job's package on a GPU with LibTorch, one run at a time. They share one copy of the frozen tensors.
/// A graph's first run is compared with ONNX Runtime's, and a graph that differs or cannot run here is left to it. Thread-safe.
/// </summary>
public sealed class GpuPackage : IDisposable
{
    /// <summary>The largest error, as a fraction of the outputs' norm. A value next to a kink of ReLU may fall on either side.</summary>
    private const double Tolerance = 1e-2;

    /// <summary>The error that is allowed even if the outputs are almost zero.</summary>
    private const double RoundingFloor = 1e-5;

    private readonly Lock _gate = new();
    private readonly string _folder;
    private readonly torch.Device _device;
    private readonly Action<long>? _afterRun;
    private readonly FrozenWeights _frozen;

    /// <summary>Null for a graph that runs on the CPU.</summary>
    private readonly Dictionary<DeviceFile, PackagedGraph?> _graphs = [];
    private volatile string[] _warnings = [];

    internal GpuPackage(string folder, torch.Device device, Action<long>? afterRun = null)
    {
        _folder = folder;
        _device = device;
        _afterRun = afterRun;
        _frozen = new(folder, device);
    }

    /// <summary>Why graphs ran on the CPU.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>The bytes of frozen tensors on the device.</summary>
    internal long FrozenBytes => _frozen.Bytes;

    /// <summary>Calls a function with a package on the job's GPU, or with null on a CPU slot.</summary>
    /// <param name="job">The job, which names the device.</param>
    /// <param name="folder">The folder that will hold the package's files, named by their hashes.</param>
    /// <param name="run">The function. No run may be in progress when it returns.</param>
    /// <param name="options">Opens the device.</param>
    public static T Use<T>(
        WorkerJob job,
        string folder,
        Func<GpuPackage?, T> run,
        TorchTrainingOptions? options = null
    ) => TorchProcess.Run(job, () =>
        {
            options ??= new();
            using var package = job.HasGpu()
                ? new GpuPackage(folder, options.OpenDevice(job.Device), options.AfterForward)
                : null;
            return run(package);
        });

    /// <summary>Returns the FP32 outputs of one run, or null if the graph must run on the CPU.</summary>
    /// <param name="file">The graph.</param>
    /// <param name="inputs">Its inputs, in the same order in each run.</param>
    /// <param name="outputs">The names of the outputs, which are the same in each run.</param>
    /// <param name="onCpu">Runs the same inputs in ONNX Runtime.</param>
    public InferenceTensor[]? Run(
        DeviceFile file,
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        Func<InferenceTensor[]> onCpu
    )
    {
        lock (_gate)
        {
            try
            {
                return _graphs.TryGetValue(file, out var graph)
                    ? graph is null
                        ? null
                        : Compute(graph, inputs)
                    : RunFirst(file, inputs, outputs, onCpu);
            }
            catch (Exception error) when (AcceleratorErrors.IsOutOfMemory(error))
            {
                return Abandon(file, "a batch does not fit in the GPU's memory");
            }
            catch (Exception error) when (error is InvalidInputException or InvalidDataException)
            {
                // If the examples are at fault, ONNX Runtime now throws the error that a device gets.
                return Abandon(file, AcceleratorErrors.FirstLine(error).TrimEnd('.'));
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var graph in _graphs.Values)
            graph?.Dispose();
        _frozen.Dispose();
    }

    private static string? FindDifference(
        InferenceTensor[] expected,
        InferenceTensor[] actual,
        bool isRandom
    )
    {
        var error = 0.0;
        var norm = 0.0;
        foreach (var (first, second) in expected.Zip(actual))
        {
            if (!first.Shape.SequenceEqual(second.Shape))
                return $"its output '{first.Name}' has the shape [{string.Join(", ", second.Shape)}] instead of [{string.Join(", ", first.Shape)}]";
            if (first.Data.IsEmpty)
                continue;

            var values = MemoryMarshal.Cast<byte, float>(first.Data.Span);
            error += Math.Pow(
                TensorPrimitives.Distance(
                    values,
                    MemoryMarshal.Cast<byte, float>(second.Data.Span)
                ),
                2
            );
            norm += TensorPrimitives.SumOfSquares(values);
        }

        // The two engines draw different dropout masks, so such a graph only has to give numbers.
        error = Math.Sqrt(error);
        norm = Math.Sqrt(norm);
        var agrees = isRandom
            ? double.IsFinite(error)
            : error <= (Tolerance * norm) + RoundingFloor;
        return agrees || !double.IsFinite(norm)
            ? null
            : $"its outputs differ from ONNX Runtime's by {error / norm:G2} of their norm";
    }

    private InferenceTensor[]? RunFirst(
        DeviceFile file,
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        Func<InferenceTensor[]> onCpu
    )
    {
        var expected = onCpu();
        var graph = new PackagedGraph(
            Path.Combine(_folder, file.Sha256.Hex),
            [.. inputs.Select(input => input.Name)],
            outputs,
            _frozen,
            _device
        );
        _graphs[file] = graph;
        var actual = Compute(graph, inputs);
        return FindDifference(expected, actual, graph.IsRandom) is { } difference
            ? Abandon(file, difference)
            : actual;
    }

    private InferenceTensor[] Compute(PackagedGraph graph, IReadOnlyList<InferenceTensor> inputs) =>
        graph.Run(inputs, () => _afterRun?.Invoke(0));

    private InferenceTensor[]? Abandon(DeviceFile file, string reason)
    {
        _graphs.GetValueOrDefault(file)?.Dispose();
        _graphs[file] = null;
        _warnings =
        [
            .. _warnings.Union(
                [$"One of the job's graphs ran on the CPU instead of the GPU: {reason}."],
                StringComparer.Ordinal
            ),
        ];
        return null;
    }
}
