using System.Text.Json;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>Compares the robust rules with numpy on 100 updates of 1.2 million floats. The sides alternate, with one process per measurement.</summary>
internal static class RobustBench
{
    private const string Python = "/usr/bin/python3";
    private const int Elements = 1_200_000;

    /// <summary>Each rule's time limit in milliseconds, and whether the peer implements it.</summary>
    private static readonly (string Rule, double Limit, bool Peer)[] Rules =
    [
        ("median", 700, true),
        ("trimmed_mean", 700, true),
        ("krum", 1_500, true),
        ("bulyan", 2_200, false),
        ("geometric_median", 1_500, false),
    ];

    public static async Task<BenchReport> RunAsync(BenchOptions options, CancellationToken stop)
    {
        var folder = Directory.CreateTempSubdirectory("oml-bench-robust-");
        try
        {
            var script = Path.Combine(folder.FullName, "robust_numpy.py");
            await File.WriteAllTextAsync(script, RobustPeer.Script, stop);
            var (peer, problem) = await DescribePeerAsync(script, stop);
            var elements = options.Scaled(Elements);
            var rows = new List<BenchRow>();
            foreach (var (rule, limit, known) in Rules)
            {
                var (ours, memory) = (new List<double>(), new List<double>());
                var processor = new List<double>();
                var (theirs, theirMemory) = (new List<double>(), new List<double>());
                for (var round = 1; round <= options.Rounds; round++)
                {
                    // Alternate which side runs first, to avoid order bias.
                    if (round % 2 == 1)
                        await MeasureOursAsync(rule, elements, ours, memory, processor, stop);
                    if (known && problem is null)
                        Add(
                            await RunPeerAsync([script, rule, $"{elements}"], stop),
                            theirs,
                            theirMemory
                        );
                    if (round % 2 == 0)
                        await MeasureOursAsync(rule, elements, ours, memory, processor, stop);
                    await Console.Error.WriteLineAsync(
                        $"{rule}, round {round}: ours {ours[^1]:0} ms and {memory[^1]:0} MiB, peer {(theirs.Count > 0 ? $"{theirs[^1]:0} ms and {theirMemory[^1]:0} MiB" : "none")}",
                        CancellationToken.None
                    );
                }
                rows.Add(
                    BenchRow.Below(
                        $"{rule} of 100 × {elements:N0}",
                        "ms",
                        ours,
                        limit,
                        $"{BenchRow.Median(processor):0} ms of processor time over all cores; more wall time than that shared among them is other programs'."
                    )
                );
                rows.Add(BenchRow.Below($"{rule}, memory beside the updates", "MiB", memory, 50));
                if (known)
                    rows.Add(
                        BenchRow.Against(
                            $"{rule} beside numpy",
                            "ms",
                            ours,
                            theirs,
                            largerIsBetter: false,
                            problem ?? $"numpy takes {BenchRow.Median(theirMemory):0} MiB more."
                        )
                    );
            }
            return new BenchReport($"{BenchReport.DescribeMachine()}; peer: {peer}", rows);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task MeasureOursAsync(
        string rule,
        int elements,
        List<double> times,
        List<double> memory,
        List<double> processor,
        CancellationToken stop
    )
    {
        var result = await Measurement.RunSelfAsync(
            [RobustChild.Name, rule, $"{elements}"],
            new Dictionary<string, string>(),
            stop
        );
        Add(result, times, memory);
        processor.Add(result.GetProperty("processor").GetDouble());
    }

    private static void Add(JsonElement result, List<double> times, List<double> memory)
    {
        times.Add(result.GetProperty("ms").GetDouble());
        memory.Add(result.GetProperty("mib").GetDouble());
    }

    private static Task<JsonElement> RunPeerAsync(string[] arguments, CancellationToken stop) =>
        Measurement.RunAsync(Python, arguments, new Dictionary<string, string>(), stop);

    /// <summary>Returns the peer's description and, if it is unusable, the reason.</summary>
    private static async Task<(string Peer, string? Problem)> DescribePeerAsync(
        string script,
        CancellationToken stop
    )
    {
        try
        {
            var peer = await RunPeerAsync([script, "describe"], stop);
            return (peer.GetProperty("description").GetString()!, null);
        }
        catch (Exception error)
            when (error is InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            return (
                "none",
                $"the peer can't run; install python3-numpy and libopenblas0-pthread ({error.Message.ReplaceLineEndings(" ")})"
            );
        }
    }
}
