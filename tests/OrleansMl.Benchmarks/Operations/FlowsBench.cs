using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Benchmarks.Operations;

/// <summary>Benchmarks cached steps, parallel steps and idle flows.</summary>
internal static class FlowsBench
{
    private const int Chained = 20;
    private const int Wide = 1_000;
    private const int Sleeping = 1_000;
    private const int Setters = 8;
    private static readonly TimeSpan Watched = TimeSpan.FromSeconds(30);

    // One webhook for the whole process, because a silo is told its address when it starts.
    private static readonly Lazy<Task<string>> Receiver = new(StartReceiverAsync);

    /// <summary>Returns the settings that the benchmark's silo needs.</summary>
    public static async Task<string[]> GetSiloArgumentsAsync() =>
        [
            "--OrleansMl:Schedules:Limit=2000",
            $"--OrleansMl:Flows:NotifyUrls:0={await Receiver.Value}",
        ];

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var (chained, wide, sleeping) = (
            options.Scaled(Chained, min: 2),
            options.Scaled(Wide),
            options.Scaled(Sleeping)
        );
        var watched = Watched * options.Scale;
        var url = await Receiver.Value;
        await using var silo = await BenchSilo.StartAsync(
            BenchSilo.AllRoles,
            cancellationToken,
            await GetSiloArgumentsAsync()
        );
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        await ImportAsync(client, silo.Folder, cancellationToken);
        await client.Flows.SetAsync(
            "chain",
            $"steps:\n{string.Join('\n', Enumerable.Range(0, chained).Select(i => $"  s{i}: {{ do: validate, with: {{ dataset: points }}{(i > 0 ? $", after: [s{i - 1}]" : "")} }}"))}",
            cancellationToken: cancellationToken
        );
        await SetWideAsync("wide", "validate", "dataset: points");
        await SetWideAsync("notices", "notify", $"url: '{url}', body: {{ item: '${{item}}' }}");
        await TimeAsync(client, "chain", cancellationToken);
        var (steps, whole, side) = (new List<double>(), new List<double>(), new List<double>());
        var (notices, works) = (new List<double>(), new List<double>());
        for (var round = 0; round < options.Rounds; round++)
        {
            var (run, seconds) = await TimeAsync(client, "chain", cancellationToken);
            steps.Add(BenchRow.Median([.. run.Steps.Select(Milliseconds)]));
            whole.Add(seconds * 1e3);
            (_, seconds) = await TimeAsync(client, "wide", cancellationToken);
            side.Add(seconds * 1e3 / wide);
            notices.Add(
                (await TimeAsync(client, "notices", cancellationToken)).Seconds * 1e3 / wide
            );
        }
        var (idle, bytes) = (
            await ShareAsync(silo, watched, cancellationToken),
            silo.ResidentBytes
        );
        await Parallel.ForEachAsync(
            Enumerable.Range(0, sleeping),
            new ParallelOptions
            {
                MaxDegreeOfParallelism = Setters,
                CancellationToken = cancellationToken,
            },
            async (i, token) =>
                await client.Flows.SetAsync(
                    $"sleeps-{i}",
                    $"{{ schedule: {{ cron: \"{i % 60} 3 1 1 *\" }}, triggers: [{{ dataset: other }}], steps: {{ check: {{ do: validate, with: {{ dataset: other }} }} }} }}",
                    cancellationToken: token
                )
        );
        await Task.Delay(watched, TimeProvider.System, cancellationToken);
        var asleep = await ShareAsync(silo, watched, cancellationToken);
        var grown = silo.ResidentBytes - bytes;
        // Run last, because a silo stays busy for a while after thousands of tasks finish.
        for (var round = 0; round < options.Rounds; round++)
        {
            // Distinct documents prevent cache hits.
            await SetWideAsync(
                "works",
                "validate",
                $"dataset: points, expect: {{ conditions: ['x + ${{item}} >= -{round}'] }}"
            );
            works.Add((await TimeAsync(client, "works", cancellationToken)).Seconds * 1e3 / wide);
        }
        return new BenchReport(
            BenchReport.DescribeMachine(),
            [
                BenchRow.Below(
                    "a step whose inputs did not change",
                    "ms",
                    steps,
                    20,
                    $"a run of {chained}, one after another: {BenchRow.Median(whole):0} ms as its caller sees it"
                ),
                BenchRow.Below(
                    $"{wide} steps side by side that are looked up, each",
                    "ms",
                    side,
                    5
                ),
                BenchRow.Below(
                    $"{wide} steps side by side that send a notice, each",
                    "ms",
                    notices,
                    5,
                    $"where each is work of its own that checks 100 rows, with its queue, lease and result: {BenchRow.Median(works):0} ms each"
                ),
                BenchRow.Below(
                    $"processor time of a silo for {sleeping} sleeping flows, of a core",
                    "%",
                    [Math.Max(0, asleep - idle)],
                    1,
                    $"{idle:0.0} % without them, {asleep:0.0} % with them; {grown / 1024.0 / sleeping:0} KiB more memory for each after they were set"
                ),
            ]
        );

        Task SetWideAsync(string flow, string kind, string with) =>
            client.Flows.SetAsync(
                flow,
                $"steps: {{ each: {{ do: {kind}, for_each: [{string.Join(", ", Enumerable.Range(0, wide))}], with: {{ {with} }} }} }}",
                cancellationToken: cancellationToken
            );
    }

    private static async Task<string> StartReceiverAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var receiver = builder.Build();
        receiver.Run(Results.NoContent().ExecuteAsync);
        await receiver.StartAsync(CancellationToken.None);
        return $"{receiver.Urls.Single()}/";
    }

    private static double Milliseconds(FlowStep step) =>
        (step.EndedAt - step.StartedAt)!.Value.TotalMilliseconds;

    private static async Task ImportAsync(
        OrleansMlClient client,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var csv = Path.Combine(folder, "points.csv");
        await File.WriteAllLinesAsync(
            csv,
            ["x,y", .. Enumerable.Range(0, 100).Select(i => $"{i},{2 * i}")],
            cancellationToken
        );
        await client.Datasets.ImportAsync("points", [csv], cancellationToken: cancellationToken);
    }

    private static async Task<(FlowRun Run, double Seconds)> TimeAsync(
        OrleansMlClient client,
        string flow,
        CancellationToken cancellationToken
    )
    {
        var began = TimeProvider.System.GetTimestamp();
        var firing = await client.Flows.RunAsync(flow, cancellationToken: cancellationToken);
        WorkSnapshot? end = null;
        await foreach (var work in client.Work.WatchAsync(firing.Job!, cancellationToken))
            end = work;
        var seconds = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        return end!.Phase is WorkPhase.Succeeded
            ? (JsonSerializer.Deserialize<FlowRun>(end.Result!, ContractsJson.Options)!, seconds)
            : throw new InvalidOperationException($"{flow}: {end.Error}");
    }

    /// <summary>Measures the silo's idle CPU usage, in percent of a core.</summary>
    private static async Task<double> ShareAsync(
        BenchSilo silo,
        TimeSpan watched,
        CancellationToken cancellationToken
    )
    {
        var before = silo.ProcessorTime;
        await Task.Delay(watched, TimeProvider.System, cancellationToken);
        return (silo.ProcessorTime - before) / watched * 100;
    }
}
