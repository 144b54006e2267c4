using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Increments;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Tests.Increments;

/// <summary>Outcomes with <c>y = 2a + level + noise</c>, a dataset version for each period. Later periods serve as the open rows of earlier ones.</summary>
/// <param name="levelOf">The level of each period, from 1.</param>
internal sealed class PeriodTable(Func<int, double> levelOf, string modelType) : IDisposable
{
    public const int PeriodRows = 400;
    private const int FirstRows = 2_000;
    private const int GoldenRows = 16;

    private readonly TrainingBench _bench = new();

    /// <summary>Returns a row's weight by its period and its noise; NaN for none.</summary>
    public Func<int, double, double> WeightOf { get; init; } = (_, _) => double.NaN;

    /// <summary>Returns the mean by which a version's predictions exceed <c>2a</c>.</summary>
    public static double LevelOf(TrainingOutcome outcome) =>
        MemoryMarshal
            .Cast<byte, float>(TrainingBench.RunExport(outcome)[0].Data.Span)
            .ToArray()
            .Average() - Enumerable.Range(0, GoldenRows).Average(row => 2 * Draw(row, 0));

    public (TrainingOutcome Outcome, WarmStartInput Start) Train() =>
        Run(1, "refit: true", null, 0);

    /// <summary>Updates a version with the periods through <paramref name="mature"/>, and some open ones after it.</summary>
    public (TrainingOutcome Outcome, WarmStartInput Start) Update(
        WarmStartInput start,
        int mature,
        int open
    ) =>
        Run(
            mature,
            $"start_from: m@1\nrows: new{(open > 0 ? "\nopen_rows: open@1" : "")}",
            start,
            open
        );

    public void Dispose() => _bench.Dispose();

    private static double Draw(int row, int column) =>
        (2 * new SplitMix64((ulong)((2 * row) + column)).NextDouble()) - 1;

    private static int PeriodOf(int row) =>
        row < FirstRows ? 1 : 2 + ((row - FirstRows) / PeriodRows);

    private (TrainingOutcome, WarmStartInput) Run(
        int mature,
        string keys,
        WarmStartInput? start,
        int open
    )
    {
        var rows = Through(mature, mature);
        var all = Through(mature + open, mature);
        var config = $$"""
            model: m
            dataset: memory
            input_features: [{ name: a, type: number }]
            output_features: [{ name: y, type: number }]
            {{modelType}}
            {{keys}}
            """;
        var job = _bench.Job(rows, config, start: start) with
        {
            Dataset = rows.Manifest with { Source = OutcomeSource.Of("m") },
            OpenRows =
                open == 0
                    ? null
                    : new OpenRowsInput(
                        all.Manifest with
                        {
                            Id = new DatasetVersionId("open", 1),
                        },
                        [.. Enumerable.Range(mature, open).Select(shard => $"{shard}")]
                    ),
        };
        using var observer = new RecordingObserver();
        var outcome = TrainingBench.Engine(all).Train(job, observer);
        TrainingBench.CheckExport(outcome);
        return (
            outcome,
            TrainingBench.StartOf(outcome, rows) with
            {
                CarriedPath = outcome.JudgedPath,
                Seen = new() { Dataset = rows.Manifest.Id, IncludesOpenRows = open > 0 },
            }
        );
    }

    /// <summary>The rows after <paramref name="mature"/> have no label outside the training split, so that they stay unseen.</summary>
    private MemoryDataset Through(int period, int mature) =>
        MemoryDataset
            .OfVersions([FirstRows, .. Enumerable.Repeat(PeriodRows, period - 1)])
            .Number("a", row => Draw(row, 0))
            .Number("y", row =>
                PeriodOf(row) > mature && row % 10 > 6
                    ? double.NaN
                    : (2 * Draw(row, 0)) + levelOf(PeriodOf(row)) + Draw(row, 1)
            )
            .Date(OutcomeSource.TimeColumn, row => row)
            .Number(OutcomeSource.WeightColumn, row => WeightOf(PeriodOf(row), Draw(row, 1)));
}
