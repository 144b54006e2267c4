using System.Text.Json;

namespace OrleansMl.Benchmarks.Overhead;

/// <summary>Trains on a label-sorted table of four times the memory limit, and compares that with the same training in memory.</summary>
internal static class StreamingPart
{
    /// <summary>A small limit that still has a margin: the runtime, LibTorch and the samples for scoring take about 320 MiB.</summary>
    private const long FullLimit = 384L << 20;

    private const long MinLimit = 512L << 10;

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var limit = Math.Max(MinLimit, (long)(FullLimit * options.Scale));
        var count = 4 * limit / SortedTable.RowBytes;

        // A run is long and is measured in CPU time, so one counts for five rounds of the other parts.
        var rounds = Math.Max(1, options.Rounds / BenchOptions.LeastRounds);
        List<BenchRow> rows = [];
        foreach (var model in new[] { "network", "linear" })
        {
            List<StreamingResult> streamed = [],
                held = [],
                tenth = [];
            for (var round = 0; round < rounds; round++)
            {
                streamed.Add(await TrainAsync(model, count, limit, cancellationToken));
                held.Add(await TrainAsync(model, count, limit: null, cancellationToken));
                tenth.Add(await TrainAsync(model, count / 10, limit / 10, cancellationToken));
            }
            if (
                streamed.Concat(tenth).Any(run => !run.IsStreamed)
                || held.Exists(run => run.IsStreamed)
            )
                throw new InvalidOperationException(
                    $"Expected only the runs with a limit to stream; the others need {8 * limit >> 20} MiB of memory."
                );

            rows.AddRange(Compare(model, count, streamed, held, tenth));
            // A smaller limit is below what the runtime itself takes.
            if (limit == FullLimit)
                rows.Add(
                    BenchRow.Below(
                        $"{model}: peak resident memory, streamed",
                        "MiB",
                        [.. streamed.Select(run => run.PeakMiB)],
                        limit >> 20,
                        $"in memory: {held[0].PeakMiB:0} MiB"
                    )
                );
        }
        return rows;
    }

    private static IEnumerable<BenchRow> Compare(
        string model,
        long count,
        List<StreamingResult> streamed,
        List<StreamingResult> held,
        List<StreamingResult> tenth
    )
    {
        yield return Rate("whole run", run => run.CpuSeconds);
        yield return Rate("training steps", run => run.StepCpuSeconds);
        yield return BenchRow.Against(
            $"{model}: all rows / a tenth, both streamed",
            "CPU s",
            [.. streamed.Select(run => run.CpuSeconds)],
            [.. tenth.Select(run => run.CpuSeconds)],
            largerIsBetter: false,
            limit: 12
        );

        var (ours, peer) = (streamed[0].Accuracy, held[0].Accuracy);
        var noise = 3 * Math.Sqrt(peer * (1 - peer) / streamed[0].TestRows);
        yield return new BenchRow(
            $"{model}: test score, streamed / in memory",
            "accuracy",
            ours,
            peer,
            ours / peer,
            "within 3 standard errors",
            Math.Abs(ours - peer) <= noise
        );

        BenchRow Rate(string what, Func<StreamingResult, double> seconds) =>
            BenchRow.Against(
                $"{model}: {what}, streamed / in memory",
                "rows per CPU s",
                [.. streamed.Select(run => count / seconds(run))],
                [.. held.Select(run => count / seconds(run))],
                largerIsBetter: true,
                limit: 0.8
            );
    }

    private static async Task<StreamingResult> TrainAsync(
        string model,
        long rows,
        long? limit,
        CancellationToken cancellationToken
    )
    {
        var environment = new Dictionary<string, string>(Training.TrainingBench.WorkerEnvironment)
        {
            ["DOTNET_gcConcurrent"] = "0",
        };
        if (limit == FullLimit)
            environment["DOTNET_GCHeapHardLimit"] = $"{limit:x}";

        var result = await Measurement.RunSelfAsync(
            [StreamingChild.Name, model, $"{rows}", $"{limit ?? long.MaxValue}"],
            environment,
            cancellationToken
        );
        return result.Deserialize<StreamingResult>()!;
    }
}
