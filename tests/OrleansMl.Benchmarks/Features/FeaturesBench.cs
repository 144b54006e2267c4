using System.Diagnostics;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Benchmarks.Features;

/// <summary>Benchmarks single-key reads, snapshot swaps under load, and a join against DuckDB.</summary>
internal static class FeaturesBench
{
    /// <summary>Measures. <see cref="BenchOptions.Reference"/> is a folder where <c>npm install @duckdb/node-api</c> was run; without it there is no peer.</summary>
    public static async Task<BenchReport> RunAsync(BenchOptions options, CancellationToken stop)
    {
        List<BenchRow> rows = [];
        await using (var silo = await StartAsync(stop))
            rows.AddRange(await FeatureSwaps.RunAsync(silo, options, stop));
        await using (var silo = await StartAsync(stop))
            rows.AddRange(await new FeatureReads(options).RunAsync(silo, stop));
        await using (var alone = await StartAsync(stop))
        await using (var crowded = await StartAsync(stop))
            rows.Add(await new FeatureReads(options).CompareAsync(alone, crowded, stop));
        if (options.Reference is not { } duckDb)
            rows.Add(
                BenchRow.Skipped(
                    "join",
                    "DuckDB also generates the tables; name a folder that has @duckdb/node-api with --reference"
                )
            );
        else
        {
            await using var silo = await StartAsync(stop);
            rows.Add(await FeatureJoins.RunAsync(silo, Path.GetFullPath(duckDb), options, stop));
        }
        return new BenchReport(BenchReport.DescribeMachine(), rows);
    }

    /// <summary>A client that waits as long as it takes.</summary>
    public static OrleansMlClient Connect(BenchSilo silo) =>
        new(new OrleansMlClientOptions { Endpoints = [silo.Url] });

    /// <summary>Runs a task and returns the seconds from submission to completion.</summary>
    public static async Task<double> DoAsync(
        OrleansMlClient client,
        string kind,
        string document,
        CancellationToken stop
    )
    {
        var began = Stopwatch.GetTimestamp();
        var work = await client.Work.SubmitAsync(
            kind,
            document,
            again: true,
            cancellationToken: stop
        );
        await foreach (var seen in client.Work.WatchAsync(work.Id, stop))
            work = seen;
        return work.Phase is WorkPhase.Succeeded
            ? Stopwatch.GetElapsedTime(began).TotalSeconds
            : throw new InvalidOperationException($"{kind} is {work.Phase}: {work.Error}");
    }

    private static Task<BenchSilo> StartAsync(CancellationToken stop) =>
        BenchSilo.StartAsync(["gateway", "serve", "train"], stop, "--Telemetry:Prometheus", "true");
}
