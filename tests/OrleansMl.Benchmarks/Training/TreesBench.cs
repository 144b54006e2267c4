using System.Diagnostics;
using System.Globalization;
using System.Text;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Client.Datasets;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Engines.Torch.Estimators.Trees;

namespace OrleansMl.Benchmarks.Training;

/// <summary>Compares boosted trees with LightGBM's C API. Its parts are <c>prediction</c> and <c>training</c>.</summary>
internal static class TreesBench
{
    private const int Rows = 500_000;
    private const int Width = 28;
    private const int Trees = 100;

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
        List<BenchRow> results = [];
        if (options.Only is not "training")
            results.AddRange(
                await TreePredictionPart.RunAsync(client, silo.Folder, options, cancellationToken)
            );
        if (options.Only is not "prediction")
            results.Add(
                await CompareTrainingAsync(client, silo.Folder, options, cancellationToken)
            );
        return new BenchReport(BenchReport.DescribeMachine(), results);
    }

    /// <summary>Imports a file without validation rows, so that no training stops early.</summary>
    public static Task ImportAsync(
        OrleansMlClient client,
        string dataset,
        string file,
        CancellationToken cancellationToken
    ) =>
        client.Datasets.ImportAsync(
            dataset,
            [file],
            new DatasetImportOptions
            {
                Splits = new SplitPolicy { Validation = 0, Test = 0 },
            },
            cancellationToken: cancellationToken
        );

    private static async Task<BenchRow> CompareTrainingAsync(
        OrleansMlClient client,
        string folder,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var rows = options.Scaled(Rows);
        var trees = options.Scaled(Trees, min: 2);
        var (features, labels) = Make(rows);
        var file = Path.Combine(folder, "rows.csv");
        Write(file, features, labels);
        await ImportAsync(client, "rows", file, cancellationToken);

        List<double> ours = [];
        List<double> library = [];
        for (var round = 0; round < options.Rounds; round++)
        {
            library.Add(LearnAlone(features, labels, trees));
            ours.Add(
                await TrainAsync(client, "rows", $"trees-{round}", trees, round, cancellationToken)
            );
        }
        return BenchRow.Against(
            $"Training {trees} trees on {rows:N0} rows of {Width} numbers, against LightGBM's C API",
            "s",
            ours,
            library,
            largerIsBetter: false,
            limit: 1.1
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

    /// <summary>Trains, and returns the seconds up to the last tree, because the library alone does not evaluate.</summary>
    public static async Task<double> TrainAsync(
        OrleansMlClient client,
        string dataset,
        string model,
        int trees,
        int seed,
        CancellationToken cancellationToken
    )
    {
        var id = new TrainingRunId($"run-{model}");
        await client.Runs.SubmitAsync(
            $$"""
            model: {{model}}
            dataset: {{dataset}}
            input_features: all
            output_features: [{ name: label, type: binary }]
            model_type: trees
            trees: { num_iterations: {{trees}} }
            trainer: { seed: {{seed}} }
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
            ? seconds
            : throw new InvalidOperationException($"Run '{id}' ended {run?.Phase}: {run?.Error}");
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
