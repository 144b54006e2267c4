using System.Diagnostics;
using OrleansMl.Client;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Export;

namespace OrleansMl.Benchmarks.Operations;

/// <summary>Benchmarks the control plane with 10,000 model versions and 100 queued runs.</summary>
internal static class ControlBench
{
    private const int FullVersions = 10_000;
    private const int Batches = 100;
    private const int FullQueue = 100;
    private const double StatusLimitSeconds = 1;

    // No more imports at a time than the gateway takes by default.
    private const int Importers = 2;

    private const string Config = """
        name: waits
        model: waits
        dataset: points
        input_features: [{ name: x, type: number }]
        output_features: [{ name: y, type: number }]
        combiner: { type: linear }
        compute: { labels: { pool: absent } }
        """;

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        await using var silo = await BenchSilo.StartAsync(["gateway", "serve"], cancellationToken);
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        var batch = options.Scaled(FullVersions / Batches);
        var batches = options.IsSmokeTest ? 2 : Batches;
        var (versions, queuedRuns) = (batches * batch, options.Scaled(FullQueue));
        var empty = await client.StatusAsync(cancellationToken);
        var few = await TimeStatusAsync(silo, options.Rounds, cancellationToken);
        await QueueRunsAsync(client, queuedRuns, silo.Folder, cancellationToken);
        var (first, last) = await RegisterVersionsAsync(
            client,
            versions,
            batch,
            silo.Folder,
            cancellationToken
        );
        var many = await TimeStatusAsync(silo, options.Rounds, cancellationToken);
        var status = await client.StatusAsync(cancellationToken);
        var added = (
            Versions: status.ModelVersions - empty.ModelVersions,
            Runs: status.Pool.Queue.Count - empty.Pool.Queue.Count
        );
        if (added != (versions, queuedRuns))
            throw new InvalidOperationException(
                $"Expected {versions} new versions and {queuedRuns} queued runs, got {added.Versions} and {added.Runs}."
            );
        return new BenchReport(
            BenchReport.DescribeMachine(),
            [
                BenchRow.Below(
                    $"oml status, {versions:N0} versions and {queuedRuns} queued runs",
                    "s",
                    many,
                    StatusLimitSeconds,
                    $"the whole process; {BenchRow.Median(few):0.00} s in an empty cluster"
                ),
                BenchRow.Below(
                    $"registering the last {batch} of {versions:N0} versions / the first {batch}",
                    "×",
                    [last / first],
                    2
                ),
            ]
        );
    }

    private static async Task<double[]> TimeStatusAsync(
        BenchSilo silo,
        int rounds,
        CancellationToken cancellationToken
    )
    {
        var seconds = new double[rounds];
        for (var i = 0; i < rounds; i++)
        {
            var began = Stopwatch.GetTimestamp();
            await silo.OmlAsync(["status"], cancellationToken);
            seconds[i] = Stopwatch.GetElapsedTime(began).TotalSeconds;
        }
        return seconds;
    }

    private static async Task QueueRunsAsync(
        OrleansMlClient client,
        int queuedRuns,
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
        for (var i = 0; i < queuedRuns; i++)
            await client.Runs.SubmitAsync(
                Config,
                new TrainingRunId($"waits-{i}"),
                cancellationToken
            );
    }

    /// <summary>Registers all versions; returns the seconds that the first and the last batch took.</summary>
    private static async Task<(double First, double Last)> RegisterVersionsAsync(
        OrleansMlClient client,
        int versions,
        int batch,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var path = Path.Combine(folder, "line.onnx");
        await using (var file = File.Create(path))
            OnnxExporter.Write(
                Line,
                [Parameter("weight", [1, 1], 2), Parameter("bias", [1], 0)],
                file
            );
        var seconds = new List<double>();
        for (var done = 0; done < versions; done += batch)
        {
            var began = Stopwatch.GetTimestamp();
            await Parallel.ForEachAsync(
                Enumerable.Range(0, batch),
                new ParallelOptions
                {
                    MaxDegreeOfParallelism = Importers,
                    CancellationToken = cancellationToken,
                },
                async (_, token) =>
                    await client.Models.ImportAsync("line", path, cancellationToken: token)
            );
            seconds.Add(Stopwatch.GetElapsedTime(began).TotalSeconds);
        }
        // Skip the first, which includes one-time costs.
        return (seconds[1], seconds[^1]);
    }

    private static NamedParameter Parameter(string name, long[] shape, float value) =>
        new($"{ParameterNames.Layer(ParameterNames.Head("y"), 0)}.{name}", shape, new[] { value });

    private static ModelPlan Line { get; } =
        new(
            [new("x", "x", new NumberTransform(0, 0, 1), [], 1)],
            [],
            1,
            [
                new()
                {
                    Name = "y",
                    Column = "y",
                    Type = FeatureType.Number,
                    Loss = LossKind.MeanSquared,
                    Layers = [new LinearLayer(1, 1)],
                },
            ]
        );
}
