using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Json;
using System.Text;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Client.Datasets;
using OrleansMl.Client.Models;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Engines.Torch.Estimators.Trees;

namespace OrleansMl.Benchmarks.Training;

/// <summary>Compares boosted-tree training with the native library, and a large model's latency with ONNX Runtime and a small model.</summary>
internal static class TreesBench
{
    private const int Rows = 500_000;
    private const int Width = 28;
    private const int Trees = 100;
    private const int ManyTrees = 500;
    private const int Calls = 3_000;

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        await using var silo = await BenchSilo.StartAsync(
            ["gateway", "serve", "train"],
            cancellationToken
        );
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        var (rows, trees) = (options.Scaled(Rows), options.Scaled(Trees, min: 2));
        var (features, labels) = Make(rows);
        var file = Path.Combine(silo.Folder, "rows.csv");
        Write(file, features, labels);
        await client.Datasets.ImportAsync(
            "rows",
            [file],
            new DatasetImportOptions
            {
                Splits = new SplitPolicy { Validation = 0, Test = 0 },
            },
            cancellationToken: cancellationToken
        );
        var (ours, library) = (new List<double>(), new List<double>());
        for (var round = 0; round < options.Rounds; round++)
        {
            library.Add(LearnAlone(features, labels, trees));
            var (_, seconds) = await TrainAsync(
                client,
                $"trees-{round}",
                trees,
                round,
                cancellationToken
            );
            ours.Add(seconds);
        }
        var calls = await CallAsync(silo, client, options, cancellationToken);
        return new BenchReport(
            BenchReport.DescribeMachine(),
            [
                BenchRow.Against(
                    $"Learning {trees} trees from {rows:N0} rows of {Width} numbers, beside LightGBM's C functions",
                    "s",
                    ours,
                    library,
                    largerIsBetter: false,
                    limit: 1.1
                ),
                BenchRow.Against(
                    $"A call of a model of {options.Scaled(ManyTrees)} trees, beside ONNX Runtime alone and a linear model's call together",
                    "µs",
                    calls.Trees,
                    [.. calls.Alone.Zip(calls.Linear, (alone, linear) => alone + linear)],
                    largerIsBetter: false
                ),
            ]
        );
    }

    /// <summary>The library as C programs call it: the same rows and settings, on all cores.</summary>
    private static unsafe double LearnAlone(double[] features, float[] labels, int trees)
    {
        var began = Stopwatch.GetTimestamp();
        const string Settings = "objective=binary verbosity=-1";
        var (rows, order) = (labels.Length, 1);
        nint dataset;
        fixed (double* first = features)
        {
            void* data = first;
            LightGbm.Check(
                LightGbm.LGBM_DatasetCreateFromMats(
                    1,
                    &data,
                    LightGbm.Double,
                    &rows,
                    Width,
                    &order,
                    Settings,
                    0,
                    out dataset
                )
            );
        }
        fixed (float* data = labels)
            LightGbm.Check(
                LightGbm.LGBM_DatasetSetField(dataset, "label", data, rows, LightGbm.Single)
            );
        LightGbm.Check(LightGbm.LGBM_BoosterCreate(dataset, Settings, out var booster));
        for (var i = 0; i < trees; i++)
            LightGbm.Check(LightGbm.LGBM_BoosterUpdateOneIter(booster, out _));
        var seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        LightGbm.Check(LightGbm.LGBM_BoosterFree(booster));
        LightGbm.Check(LightGbm.LGBM_DatasetFree(dataset));
        return seconds;
    }

    /// <summary>Trains; gives the run, and the seconds up to its last tree: the library alone doesn't evaluate.</summary>
    private static async Task<(TrainingRunSnapshot Run, double Seconds)> TrainAsync(
        OrleansMlClient client,
        string model,
        int trees,
        int seed,
        CancellationToken cancellationToken
    )
    {
        var kind =
            trees > 0
                ? $"model_type: trees\ntrees: {{ num_iterations: {trees} }}\ntrainer: {{ seed: {seed} }}"
                : "";
        var id = new TrainingRunId($"run-{model}");
        await client.Runs.SubmitAsync(
            $"""
            model: {model}
            dataset: rows
            input_features: all
            output_features: [{"{"} name: label, type: binary {"}"}]
            {kind}
            """,
            id,
            cancellationToken
        );
        TrainingRunSnapshot? run = null;
        var seconds = 0.0;
        await foreach (var update in client.Runs.WatchAsync(id, cancellationToken))
        {
            run = update.Run;
            foreach (var point in update.Points.Where(point => point.Values.Count == 1))
                seconds = Math.Max(seconds, point.ElapsedSeconds);
        }
        return run is { Phase: TrainingRunPhase.Succeeded }
            ? (run, seconds)
            : throw new InvalidOperationException($"Run '{id}' ended {run?.Phase}: {run?.Error}");
    }

    private static async Task<(
        List<double> Trees,
        List<double> Linear,
        List<double> Alone
    )> CallAsync(
        BenchSilo silo,
        OrleansMlClient client,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var (large, _) = await TrainAsync(
            client,
            "many-trees",
            options.Scaled(ManyTrees),
            0,
            cancellationToken
        );
        await TrainAsync(client, "linear", 0, 0, cancellationToken);
        var path = Path.Combine(silo.Folder, "large.onnx");
        await client.Models.DownloadAsync(
            "many-trees",
            $"{large.Version!.Value.Version}",
            ModelFile.Onnx,
            path,
            cancellationToken
        );
        var calls = options.Scaled(Calls);
        using var settings = new SessionOptions { IntraOpNumThreads = 1, InterOpNumThreads = 1 };
        using var session = new InferenceSession(path, settings);
        using var http = new HttpClient { BaseAddress = silo.Url };
        var (trees, linear, alone) = (new List<double>(), new List<double>(), new List<double>());
        for (var round = 0; round < options.Rounds; round++)
        {
            alone.Add(RunAlone(session, calls));
            trees.Add(await CallAsync(http, "many-trees", calls, cancellationToken));
            linear.Add(await CallAsync(http, "linear", calls, cancellationToken));
        }
        return (trees, linear, alone);
    }

    private static double RunAlone(InferenceSession session, int calls)
    {
        var inputs = session.InputMetadata.ToDictionary(
            input => input.Key,
            _ => OrtValue.CreateTensorValueFromMemory([0.25f], [1, 1])
        );
        using var run = new RunOptions();
        var times = new double[calls];
        for (var i = 0; i < calls; i++)
        {
            var began = Stopwatch.GetTimestamp();
            using var outputs = session.Run(run, inputs, session.OutputNames);
            times[i] = Stopwatch.GetElapsedTime(began).TotalMicroseconds;
        }
        foreach (var input in inputs.Values)
            input.Dispose();
        return BenchRow.Median(times);
    }

    private static async Task<double> CallAsync(
        HttpClient http,
        string model,
        int calls,
        CancellationToken cancellationToken
    )
    {
        var inputs = Enumerable
            .Range(0, Width)
            .Select(i => new
            {
                name = $"f{i}",
                datatype = "FP32",
                shape = new[] { 1, 1 },
                data = new[] { 0.25 },
            });
        var body = await JsonContent.Create(new { inputs }).ReadAsByteArrayAsync(cancellationToken);
        var times = new double[calls];
        for (var i = 0; i < calls; i++)
        {
            using var content = new ByteArrayContent(body);
            content.Headers.ContentType = new("application/json");
            var began = Stopwatch.GetTimestamp();
            using var answer = await http.PostAsync(
                new Uri($"v2/models/{model}/infer", UriKind.Relative),
                content,
                cancellationToken
            );
            times[i] = Stopwatch.GetElapsedTime(began).TotalMicroseconds;
            answer.EnsureSuccessStatusCode();
        }
        return BenchRow.Median(times);
    }

    /// <summary>Generates features with three decimals, and labels that depend on some of them.</summary>
    private static (double[] Features, float[] Labels) Make(int rows)
    {
        var random = new Random(1);
        var features = new double[rows * Width];
        var labels = new float[rows];
        for (var row = 0; row < labels.Length; row++)
        {
            var values = features.AsSpan(row * Width, Width);
            foreach (ref var value in values)
                value = Math.Round(random.NextDouble() + random.NextDouble() - 1, 3);
            var sum = (2 * random.NextDouble()) - 1;
            for (var i = 0; i < Width; i += 3)
                sum += values[i] + (values[i] * values[(i + 5) % Width] > 0 ? 0.5 : -0.5);
            labels[row] = sum > 0 ? 1 : 0;
        }
        return (features, labels);
    }

    private static void Write(string file, double[] features, float[] labels)
    {
        using var writer = new StreamWriter(file, append: false, Encoding.UTF8);
        writer.WriteLine(
            $"label,{string.Join(',', Enumerable.Range(0, Width).Select(i => $"f{i}"))}"
        );
        for (var row = 0; row < labels.Length; row++)
        {
            writer.Write(labels[row] > 0 ? "yes" : "no");
            foreach (var value in features.AsSpan(row * Width, Width))
            {
                writer.Write(',');
                writer.Write(value.ToString(CultureInfo.InvariantCulture));
            }
            writer.WriteLine();
        }
    }
}
