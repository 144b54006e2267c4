using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training;
using OrleansMl.Data;
using OrleansMl.Engines.Torch;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.TestSupport.Artifacts;

namespace OrleansMl.Benchmarks.Training;

/// <summary>
/// What the smallest configuration reaches on tables: all columns as inputs, an output, nothing else. <c>--data</c> has a folder a seed with
/// <c>NAME.train.csv</c> and <c>NAME.test.csv</c>, and <c>tables.tsv</c> with the columns name and target. <c>--reference</c> is
/// a Markdown table with the columns table and linear: a linear model's scores on the same parts. <c>--more</c> is added to the
/// configuration, to see what another one reaches: <c>'combiner: { hidden: [32] }'</c>. Its parts are <c>accuracy</c> and <c>time</c>.
/// </summary>
internal static class TablesBench
{
    private const double Allowed = 0.01;

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var list = Path.Combine(options.Data, "tables.tsv");
        if (!File.Exists(list))
            return BenchReport.Skipped(
                "tables",
                $"there is no {list}; name its folder with --data"
            );
        var tables = Columns(await File.ReadAllLinesAsync(list, cancellationToken), '\t');
        if (options.Only is not (null or "accuracy" or "time"))
            return BenchReport.Skipped(
                "tables",
                $"--only: expected accuracy or time, got '{options.Only}'"
            );

        List<BenchRow> rows = [];
        if (options.Only is not "time")
            rows.AddRange(await MeasureAccuracyAsync(tables, options, cancellationToken));
        if (options.Only is not "accuracy")
            rows.AddRange(await FitTimePart.RunAsync(tables, options, cancellationToken));
        return new BenchReport(BenchReport.DescribeMachine(), rows);
    }

    private static async Task<List<BenchRow>> MeasureAccuracyAsync(
        List<Dictionary<string, string>> tables,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var references = References(options);
        var seeds = Seeds(options);
        var rows = new List<BenchRow>();
        foreach (var table in tables)
        {
            var scores = new List<double>();
            var metric = "";
            foreach (var seed in seeds)
            {
                (metric, var score) = await ScoreAsync(
                    seed,
                    table["name"],
                    table["target"],
                    options.More,
                    cancellationToken
                );
                scores.Add(score);
            }
            var peer = references.TryGetValue(table["name"], out var found)
                ? Number(found["linear"].Split(' ')[0])
                : (double?)null;
            rows.Add(Row(table["name"], metric, scores, peer));
            await Console.Out.WriteLineAsync(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"| {table["name"]} | {metric} | {scores.Average():0.000} | {peer:0.000} |"
                ),
                CancellationToken.None
            );
        }
        return rows;
    }

    /// <summary>Other models' scores: the rows of the reference by table.</summary>
    public static Dictionary<string, Dictionary<string, string>> References(BenchOptions options) =>
        options.Reference is { } reference
            ? Columns(
                    [
                        .. File.ReadLines(reference)
                            .Where(line =>
                                line.StartsWith('|')
                                && !line.StartsWith("|-", StringComparison.Ordinal)
                            ),
                    ],
                    '|'
                )
                .ToDictionary(row => row["table"])
            : [];

    /// <summary>Lists the folders of the measured train/test splits.</summary>
    public static IReadOnlyList<string> Seeds(BenchOptions options) =>
        [
            .. Directory
                .GetDirectories(options.Data)
                .Order(StringComparer.Ordinal)
                .Take(options.Rounds),
        ];

    private static BenchRow Row(string name, string metric, List<double> scores, double? peer) =>
        new(
            name,
            metric,
            Math.Round(scores.Average(), 3),
            peer,
            null,
            "peer − 0.01",
            peer is null || scores.Average() >= peer - Allowed
        )
        {
            OursSpread = [scores.Min(), scores.Max()],
            Rounds = scores.Count,
        };

    /// <summary>Imports both splits as one dataset that records each row's split, trains, and returns the test score.</summary>
    private static async Task<(string Metric, double Score)> ScoreAsync(
        string folder,
        string name,
        string target,
        string more,
        CancellationToken cancellationToken
    )
    {
        var lines = JoinedLines(Path.Combine(folder, name));
        var outcome = await TrainAsync(name, lines, target, "all", more, cancellationToken);
        var metrics = outcome.Evaluations.Single(e => e.Split == "test").Metrics;
        var metric = metrics.ContainsKey("accuracy") ? "accuracy" : "r2";
        return (metric, metrics[metric]);
    }

    /// <summary>Imports CSV lines whose column <c>part</c> names each row's split, and trains in this process.</summary>
    internal static async Task<TrainingOutcome> TrainAsync(
        string name,
        IEnumerable<string> lines,
        string target,
        string inputs,
        string more,
        CancellationToken cancellationToken
    ) => (await TimeAsync(name, lines, target, inputs, [more], cancellationToken))[0].Outcome;

    /// <summary>Imports the lines once, and trains each variant of the configuration. Its CPU time includes loading, evaluation and export.</summary>
    internal static async Task<List<(TrainingOutcome Outcome, double Seconds)>> TimeAsync(
        string name,
        IEnumerable<string> lines,
        string target,
        string inputs,
        IEnumerable<string> variants,
        CancellationToken cancellationToken
    )
    {
        var scratch = Directory.CreateTempSubdirectory("oml-tables-");
        try
        {
            var file = Path.Combine(scratch.FullName, $"{name}.csv");
            await File.WriteAllLinesAsync(file, lines, cancellationToken);
            using var artifacts = new FolderArtifacts();
            await using var services = new ServiceCollection()
                .AddLogging()
                .AddSingleton(TimeProvider.System)
                .AddSingleton<IArtifactStore>(artifacts)
                .AddSingleton<ILocalArtifacts>(artifacts)
                .AddOrleansMlData()
                .BuildServiceProvider();
            var imported = await services
                .GetRequiredService<IDatasetImporter>()
                .ImportAsync(
                    new DatasetImportRequest
                    {
                        Name = name,
                        Files = [new DatasetSourceFile($"{name}.csv", file)],
                        Splits = new SplitPolicy { Kind = SplitKind.Given, Column = "part" },
                    },
                    null,
                    cancellationToken
                );
            var manifest = new DatasetManifest
            {
                Id = new DatasetVersionId(name, 1),
                Schema = imported.Schema,
                Shards = imported.Shards,
                Splits = imported.Splits,
                Statistics = imported.Statistics,
                Rows = imported.Statistics.Sum(split => split.Rows),
                Bytes = 0,
            };
            using var observer = new BenchObserver();
            List<(TrainingOutcome, double)> fits = [];
            foreach (var more in variants)
            {
                var before = Environment.CpuUsage.TotalTime;
                var outcome = new TorchTrainingEngine(
                    services.GetRequiredService<IDatasetReader>(),
                    TimeProvider.System
                ).Train(
                    new TrainingJob
                    {
                        Config = Smallest(manifest, target, inputs, more),
                        Dataset = manifest,
                        ShardPaths = [.. manifest.Shards.Select(s => artifacts.PathOf(s.Artifact))],
                        ScratchDirectory = Path.Combine(scratch.FullName, $"run-{fits.Count}"),
                        Device = "cpu:0",
                    },
                    observer
                );
                fits.Add((outcome, (Environment.CpuUsage.TotalTime - before).TotalSeconds));
            }
            return fits;
        }
        catch (InvalidInputException error)
        {
            throw new InvalidOperationException($"{name}: {error.Message}", error);
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    internal static void Join(string parts, string file) =>
        File.WriteAllLines(file, JoinedLines(parts));

    internal static IEnumerable<string> JoinedLines(string parts)
    {
        foreach (var part in new[] { "train", "test" })
        {
            var lines = File.ReadLines($"{parts}.{part}.csv");
            if (part == "train")
                yield return $"{lines.First()},part";
            foreach (var line in lines.Skip(1))
                yield return $"{line},{part}";
        }
    }

    private static string Smallest(
        DatasetManifest dataset,
        string target,
        string inputs,
        string more
    )
    {
        var column = dataset.Schema.Single(column => column.Name == target);
        return $$"""
            model: table
            dataset: {{dataset.Id.Name}}
            input_features: {{inputs}}
            output_features: [{ name: y, column: {{JsonSerializer.Serialize(
                target
            )}}, type: {{TypeOf(column.Kind)}} }]
            {{more}}
            """;
    }

    private static string TypeOf(ColumnKind kind) =>
        kind switch
        {
            ColumnKind.Number or ColumnKind.Integer => "number",
            ColumnKind.Boolean => "binary",
            _ => "category",
        };

    internal static List<Dictionary<string, string>> Columns(string[] lines, char separator)
    {
        var head = Cells(lines[0]);
        return
        [
            .. lines
                .Skip(1)
                .Select(line => head.Zip(Cells(line)).ToDictionary(c => c.First, c => c.Second)),
        ];

        string[] Cells(string line) =>
            [.. line.Trim('|').Split(separator).Select(cell => cell.Trim())];
    }

    internal static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
}
