using System.Diagnostics;
using System.Text.Json;
using OrleansMl.Benchmarks.Operations;
using ParquetSharp;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>
/// Scores a Parquet file into Parquet files with the default trees, against a script with pandas and LightGBM. The CPU time is that of all
/// processes: a running silo and the three <c>oml</c> commands that import, score and download, or the script.
/// </summary>
internal static class ScoringBench
{
    private const string Peer = "scoring_lightgbm.py";
    private const string Model = "scoring-trees";
    private const int Rows = 1_000_000;
    private const int TrainingRows = 20_000;
    private const int MinTrainingRows = 200;

    /// <summary>The small jobs that warm up the silo and set the baseline of its memory.</summary>
    private const int SmallJobs = 2;

    private const int SizeRatio = 4;
    private const double MinSpeedup = 1.5;
    private const double MaxMemoryGrowth = 1.2;

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var problem = await PythonPeer.FindProblemAsync(
            options,
            ["pandas", "pyarrow", "lightgbm"],
            cancellationToken
        );
        if (problem is not null)
            return BenchReport.Skipped("scoring", problem);

        await using var silo = await BenchSilo.StartAsync(BenchSilo.AllRoles, cancellationToken);
        var rows = options.Scaled(Rows);
        await PrepareAsync(silo, rows, options, cancellationToken);
        for (var file = 0; file < SmallJobs; file++)
            await ScoreAsync(silo, file, rows / SizeRatio, cancellationToken);
        var smallPeak = PeakMebibytes(silo);

        List<Dictionary<string, double>> ours = [];
        List<JsonElement> peer = [];
        for (var file = SmallJobs; file < SmallJobs + options.Rounds; file++)
        {
            ours.Add(await ScoreAsync(silo, file, rows, cancellationToken));
            peer.Add(
                await PythonPeer.RunAsync(
                    options,
                    Peer,
                    [FolderOf(silo), "score", PathOf(silo, $"{file}.parquet")],
                    cancellationToken
                )
            );
        }

        return new BenchReport(
            BenchReport.DescribeMachine(),
            [
                BenchRow.Against(
                    $"{rows:N0} rows from Parquet to Parquet, against pandas with LightGBM",
                    "rows/CPU s",
                    ours.ConvertAll(commands => rows / commands.Values.Sum()),
                    peer.ConvertAll(usage => rows / usage.GetProperty("seconds").GetDouble()),
                    largerIsBetter: true,
                    limit: MinSpeedup
                ),
                .. ours[0]
                    .Keys.Select(command =>
                        BenchRow.Measured(
                            command,
                            "CPU s",
                            BenchRow.Median(ours.ConvertAll(commands => commands[command]))
                        )
                    ),
                BenchRow.Against(
                    $"peak memory of the silo, against {rows / SizeRatio:N0} rows",
                    "MiB",
                    [PeakMebibytes(silo)],
                    [smallPeak],
                    largerIsBetter: false,
                    limit: MaxMemoryGrowth
                ),
                BenchRow.Measured(
                    "peak memory of pandas",
                    "MiB",
                    peer[0].GetProperty("mebibytes").GetDouble()
                ),
            ]
        );
    }

    /// <summary>Writes one Parquet file per job, and trains both sides' models on the same rows.</summary>
    private static async Task PrepareAsync(
        BenchSilo silo,
        int rows,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        Directory.CreateDirectory(FolderOf(silo));
        var training = PathOf(silo, "train.csv");
        MixedTable.WriteCsv(
            training,
            MixedTable.Generate(options.Scaled(TrainingRows, MinTrainingRows), seed: 1)
        );
        MixedTable.WriteCsv(PathOf(silo, "rows.csv"), MixedTable.Generate(rows, seed: 2));
        await PythonPeer.RunAsync(
            options,
            Peer,
            [
                FolderOf(silo),
                "prepare",
                .. Enumerable.Repeat($"{rows / SizeRatio}", SmallJobs),
                .. Enumerable.Repeat($"{rows}", options.Rounds),
            ],
            cancellationToken
        );

        var config = PathOf(silo, "train.yaml");
        await File.WriteAllTextAsync(
            config,
            $$"""
            model: {{Model}}
            dataset: {{Model}}
            model_type: trees
            input_features: all
            output_features: [{ name: {{MixedTable.Label}}, type: binary }]
            """,
            cancellationToken
        );
        await silo.OmlAsync(["dataset", "import", Model, training], cancellationToken);
        await silo.OmlAsync(["train", config, "--follow"], cancellationToken);
    }

    /// <summary>Runs a user's commands on one file, and returns the CPU seconds of each.</summary>
    private static async Task<Dictionary<string, double>> ScoreAsync(
        BenchSilo silo,
        int file,
        int rows,
        CancellationToken cancellationToken
    )
    {
        var name = $"scoring-{file}";
        var document = PathOf(silo, "job.yaml");
        await File.WriteAllTextAsync(
            document,
            $"{{ model: {Model}, dataset: {name}, keep: [id] }}",
            cancellationToken
        );
        string[][] commands =
        [
            ["dataset", "import", name, PathOf(silo, $"{file}.parquet")],
            ["job", "create", document, "--job-id", name, "--follow"],
            ["job", "download", name, PathOf(silo, name)],
        ];

        Dictionary<string, double> seconds = [];
        foreach (var command in commands)
        {
            var before = ProcessorSeconds();
            await silo.OmlAsync(command, cancellationToken);
            seconds[$"oml {command[0]} {command[1]}"] = ProcessorSeconds() - before;
        }

        var scored = Directory.GetFiles(PathOf(silo, name), "*.parquet").Sum(CountRows);
        return scored == rows
            ? seconds
            : throw new InvalidOperationException($"Expected {rows} scored rows, got {scored}.");
    }

    private static double ProcessorSeconds() =>
        (
            ProcessTree.ProcessorTime($"{Environment.ProcessId}") - Environment.CpuUsage.TotalTime
        ).TotalSeconds;

    private static long CountRows(string path)
    {
        using var reader = new ParquetFileReader(path);
        return reader.FileMetaData.NumRows;
    }

    private static double PeakMebibytes(BenchSilo silo)
    {
        using var process = Process.GetProcessById(silo.ProcessId);
        return process.PeakWorkingSet64 / (double)(1 << 20);
    }

    private static string FolderOf(BenchSilo silo) => Path.Combine(silo.Folder, "scoring-files");

    private static string PathOf(BenchSilo silo, string name) => Path.Combine(FolderOf(silo), name);
}
