using System.ComponentModel;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Benchmarks.Reports;

namespace OrleansMl.Benchmarks.Training;

/// <summary>
/// Compares training with PyTorch 2.10, from the Python of <c>--python</c>. Both sides have the same models, data, batch size and optimizer,
/// one thread, and the environment that a silo gives its workers. They take turns, each measurement in a process of its own.
/// </summary>
internal static class TrainingBench
{
    private const int MinSteps = 3;

    /// <summary>As WorkerLauncher sets it.</summary>
    public static readonly IReadOnlyDictionary<string, string> WorkerEnvironment = new Dictionary<
        string,
        string
    >
    {
        ["OMP_NUM_THREADS"] = "1",
        ["MKL_NUM_THREADS"] = "1",
        ["OPENBLAS_NUM_THREADS"] = "1",
        ["OMP_WAIT_POLICY"] = "passive",
        ["MALLOC_MMAP_THRESHOLD_"] = "1000000000",
        ["MALLOC_TRIM_THRESHOLD_"] = "1000000000",
        ["GLIBC_TUNABLES"] =
            "glibc.malloc.tcache_count=0:glibc.malloc.mxfast=0:glibc.malloc.hugetlb=1",
    };

    /// <summary>Measures all parts, or the one that <c>--only</c> selects.</summary>
    public static Task<BenchReport> RunAsync(BenchOptions options, CancellationToken stop)
    {
        var parts = new SortedDictionary<string, ReportsPart>(StringComparer.Ordinal)
        {
            ["mlp"] = async (_, _, _) =>
                [await SpeedAsync(options, "mlp", "MLP 784-128-10", 3_600, 1.5, stop)],
            ["cnn"] = async (_, _, _) =>
                [await SpeedAsync(options, "cnn", "CNN 32-64-128-10", 300, 1.5, stop)],
            ["time-to-accuracy"] = async (_, folder, _) =>
                [await AccuracyAsync(options, folder, stop)],
            ["overhead"] = async (_, _, _) => [await OverheadAsync(options, stop)],
            ["memory"] = async (_, _, _) => [await MemoryAsync(options, stop)],
        };
        return ReportsBench.RunPartsAsync(parts, options, stop);
    }

    private static async Task<BenchRow> SpeedAsync(
        BenchOptions options,
        string model,
        string name,
        int steps,
        double goal,
        CancellationToken stop
    )
    {
        var (ours, theirs, note) = await CompareAsync(
            options,
            round =>
                Task.FromResult<string[]>([
                    "speed",
                    model,
                    $"{options.Scaled(steps, MinSteps)}",
                    $"{round}",
                    options.Data,
                ]),
            stop
        );
        return BenchRow.Against(
            $"{name}, batch 128",
            "examples/CPU s",
            ours,
            theirs,
            largerIsBetter: true,
            note,
            goal
        );
    }

    private static async Task<BenchRow> AccuracyAsync(
        BenchOptions options,
        string folder,
        CancellationToken stop
    )
    {
        var target = (0.9 * options.Scale).ToString("0.00", CultureInfo.InvariantCulture);
        var (ours, theirs, note) = await CompareAsync(
            options,
            async round =>
            {
                string[] rest = ["cnn", "15", $"{round}", options.Data, folder, target];
                await MeasureSelfAsync(["start", .. rest], stop);
                return ["accuracy", .. rest];
            },
            stop
        );
        return BenchRow.Against(
            $"CNN, time to {target} on the test images",
            "s",
            ours,
            theirs,
            largerIsBetter: false,
            note
        );
    }

    /// <summary>Measures both sides in each round. The note names the peer, or says why it has no values.</summary>
    private static async Task<(List<double> Ours, List<double> Theirs, string Note)> CompareAsync(
        BenchOptions options,
        Func<int, Task<string[]>> prepare,
        CancellationToken stop
    )
    {
        var (note, hasPeer) = await DescribePeerAsync(options, stop);
        List<double> ours = [];
        List<double> theirs = [];
        for (var round = 1; round <= options.Rounds; round++)
        {
            var arguments = await prepare(round);

            // The sides take turns going first, so neither always finds the machine as the other left it.
            if (round % 2 == 1)
                ours.Add(Value(await MeasureSelfAsync(arguments, stop)));
            if (hasPeer)
                theirs.Add(Value(await RunPeerAsync(options, arguments, stop)));
            if (round % 2 == 0)
                ours.Add(Value(await MeasureSelfAsync(arguments, stop)));
            await Console.Error.WriteLineAsync(
                $"{arguments[0]} of the {arguments[1]}, round {round}: ours {ours[^1]:0.##}, peer {theirs.LastOrDefault(double.NaN):0.##}",
                CancellationToken.None
            );
        }
        return (ours, theirs, note);
    }

    /// <summary>Step metrics every 20 steps and a checkpoint every 5 s (the default is every 60 s) against neither.</summary>
    private static async Task<BenchRow> OverheadAsync(BenchOptions options, CancellationToken stop)
    {
        var overheads = new List<double>();
        for (var round = 1; round <= options.Rounds; round++)
        {
            string[] rest = ["cnn", $"{options.Scaled(600, MinSteps)}", $"{round}", options.Data];
            var bare = Value(await MeasureSelfAsync(["bare", .. rest], stop));
            var full = Value(await MeasureSelfAsync(["full", .. rest], stop));
            overheads.Add(100 * ((bare / full) - 1));
            await Console.Error.WriteLineAsync(
                $"overhead, round {round}: {bare:0} without, {full:0} examples/s with",
                CancellationToken.None
            );
        }
        return BenchRow.Below(
            "Checkpoints and metrics around training",
            "%",
            overheads,
            3,
            "CNN; a checkpoint every 5 s where the default is 60 s."
        );
    }

    private static async Task<BenchRow> MemoryAsync(BenchOptions options, CancellationToken stop)
    {
        var epochs = options.Scaled(50, min: 5);
        var result = await MeasureSelfAsync(
            ["memory", "small_cnn", $"{epochs}", "1", options.Data],
            stop
        );
        return BenchRow.Below(
            $"Memory growth over {epochs} epochs",
            "MiB",
            [Value(result)],
            5,
            $"resident: {result.GetProperty("early").GetDouble():0} MiB in the second fifth of the epochs, {result.GetProperty("late").GetDouble():0} in the last fifth, checkpoints included."
        );
    }

    private static Task<JsonElement> MeasureSelfAsync(string[] arguments, CancellationToken stop) =>
        Measurement.RunSelfAsync(["training", .. arguments], WorkerEnvironment, stop);

    private static Task<JsonElement> RunPeerAsync(
        BenchOptions options,
        string[] arguments,
        CancellationToken stop
    ) =>
        Measurement.RunAsync(
            options.Python,
            [Path.Combine(AppContext.BaseDirectory, "peers", "train_torch.py"), .. arguments],
            WorkerEnvironment,
            stop
        );

    private static async Task<(string Note, bool CanRun)> DescribePeerAsync(
        BenchOptions options,
        CancellationToken stop
    )
    {
        const string Fix = "name a Python that has PyTorch 2.10 and NumPy with --python";
        try
        {
            var peer = await RunPeerAsync(options, ["describe"], stop);
            var description = peer.GetProperty("description").GetString()!;
            return peer.GetProperty("is_comparable").GetBoolean()
                ? ($"peer: {description}", true)
                : ($"{description} is too old or lacks an optimized BLAS; {Fix}", false);
        }
        catch (Exception error) when (error is InvalidOperationException or Win32Exception)
        {
            return ($"{Fix} ({error.Message.ReplaceLineEndings(" ")})", false);
        }
    }

    private static double Value(JsonElement result)
    {
        var value = result.GetProperty("value").GetDouble();
        return double.IsFinite(value)
            ? value
            : throw new InvalidOperationException($"A measurement gave {value}.");
    }
}
