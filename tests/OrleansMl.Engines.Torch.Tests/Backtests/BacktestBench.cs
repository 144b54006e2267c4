using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Retraining.Core.Backtests;
using OrleansMl.Worker.Backtests;

namespace OrleansMl.Engines.Torch.Tests.Backtests;

/// <summary>Replays tables without a silo. A table has the time <c>t</c>, the label <c>y</c>, optionally its time <c>known</c>, and inputs.</summary>
internal sealed class BacktestBench : IDisposable
{
    private static readonly DateTimeOffset Origin = new(2025, 1, 6, 0, 0, 0, TimeSpan.Zero);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-backtest-");

    /// <summary>The settings that users get. <see cref="Run"/> adds the column <c>known</c> if the table has it.</summary>
    public static BacktestSettings Defaults { get; } = new() { Time = "t" };

    public string Folder => _folder.FullName;

    /// <summary>Returns a time, counted in days from a Monday.</summary>
    public static DateTimeOffset TimeOf(double days) => Origin.AddDays(days);

    /// <summary>Returns that time as a value of <see cref="MemoryDataset.Date"/>.</summary>
    public static long? Day(double? days) =>
        days is { } known ? DatasetDates.Of(TimeOf(known).UtcDateTime) : null;

    /// <param name="table">Its rows get the splits of a default import.</param>
    /// <param name="output">Further keys of the output, such as <c>threshold: { false_negative_cost: 12 }</c>.</param>
    /// <param name="model">The keys that describe the model.</param>
    public BacktestRun Run(
        MemoryDataset table,
        BacktestSettings? settings = null,
        string? output = null,
        string model = "model_type: trees",
        SplitPolicy? splits = null,
        RecordingObserver? observer = null
    )
    {
        var schema = table.Manifest.Schema;
        var rows = table.ReadShard("0", schema, [.. schema.Select(column => column.Name)]).Single();
        var assigner = new SplitAssigner(new SplitPolicy());
        rows = rows with
        {
            Splits =
            [
                .. Enumerable.Range(0, rows.Rows).Select(row => assigner.Assign((ulong)row, "")),
            ],
        };
        var shards = new ReplayShards();
        var dataset = new ReplayDataset(shards, "table").Replace(schema, [rows], splits);

        settings ??= Defaults;
        if (schema.Any(column => column.Name == "known"))
            settings = settings with { KnownAt = settings.KnownAt ?? "known" };
        var type = schema.First(column => column.Name == "y").Kind switch
        {
            ColumnKind.Boolean => "binary",
            ColumnKind.Text => "category",
            _ => "number",
        };
        var config = $$"""
            model: replayed
            dataset: table
            time: t
            {{(settings.KnownAt is null ? "" : $"outcomes: {{ known_at: {settings.KnownAt} }}")}}
            input_features: {{(settings.Rule is null ? "all" : $"{{ except: [{settings.Rule}] }}")}}
            output_features: [{ name: y, type: {{type}}{{(output is null ? "" : $", {output}")}} }]
            {{model}}
            """;
        var job = new BacktestJob
        {
            Training = new TrainingJob
            {
                Config = config,
                Dataset = dataset,
                ShardPaths = ReplayShards.PathsOf(dataset),
            },
            Settings = settings,
            ScratchDirectory = Folder,
        };

        using var own = new RecordingObserver();
        var outcome = new BacktestRunner(shards, TimeProvider.System, TrainingBench.Reference).Run(
            job,
            observer ?? own
        );
        return new(outcome.Result, [.. File.ReadLines(outcome.RowsPath).Skip(1).Select(Parse)]);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static ReplayedRow Parse(string line)
    {
        var cells = line.Split(',');
        return new(
            (int)Read(0) - 1,
            (int)Read(4),
            Read(5),
            Read(6),
            Read(7),
            Read(8),
            cells[9] is "" ? null : cells[9]
        );

        double Read(int cell) =>
            cells[cell] is ""
                ? double.NaN
                : double.Parse(cells[cell], CultureInfo.InvariantCulture);
    }

    /// <param name="Rows">In the order of their predictions.</param>
    internal sealed record BacktestRun(BacktestResult Result, IReadOnlyList<ReplayedRow> Rows);

    /// <summary>A line of <see cref="BacktestResult.RowsFile"/>. A prediction is a number, or the probability of the positive class.</summary>
    /// <param name="Row">The row's index in the table, from 0.</param>
    internal sealed record ReplayedRow(
        int Row,
        int Version,
        double Served,
        double Constant,
        double NeverUpdated,
        double Retrained,
        string? HeldCause
    );
}
