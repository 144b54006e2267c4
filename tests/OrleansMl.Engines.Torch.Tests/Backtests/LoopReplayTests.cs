using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Retraining.Core.Backtests;
using static OrleansMl.Engines.Torch.Tests.Backtests.BacktestBench;

namespace OrleansMl.Engines.Torch.Tests.Backtests;

public sealed class LoopReplayTests : IDisposable
{
    private const int Rows = 2_400;
    private const double RowsPerDay = 20;
    private const int FirstRow = 800;

    private static readonly BacktestSettings TenDays = Defaults with
    {
        Every = TimeSpan.FromDays(10),
        SkipsRetraining = true,
    };

    private readonly BacktestBench _bench = new();
    private readonly double[] _x = Draw(seed: 1);
    private readonly double[] _noise = Draw(seed: 2);

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void A_drift_is_followed_and_the_periods_add_up_to_the_rows()
    {
        using var observer = new RecordingObserver();

        var (result, rows) = _bench.Run(
            Table().Number("y", Drifting),
            TenDays with
            {
                SkipsRetraining = false,
            },
            observer: observer
        );

        var loss = result.Total.Loss!;
        Assert.True(loss.Served < loss.Retrained && loss.Retrained < loss.NeverUpdated, $"{loss}");
        Assert.Equal((FirstRow, 7, "rmse"), (result.TrainingRows, result.Cycles, result.Metric));
        Assert.Equal(Enumerable.Repeat(200L, 8), result.Periods.Select(period => period.Rows));
        Assert.Equal(Enumerable.Range(FirstRow, Rows - FirstRow), rows.Select(row => row.Row));
        Assert.Equal(
            Math.Sqrt(rows.Average(row => Math.Pow(row.Served - Drifting(row.Row), 2))),
            loss.Served,
            1e-5
        );
        Assert.Equal(Enumerable.Range(0, FirstRow).Average(Drifting), rows[0].Constant, 1e-5);
        Assert.Equal(result.Events[^1].Version, rows[^1].Version);
        Assert.Equal(
            (1_600, 1_600),
            (observer.Progress[^1].Step, observer.Progress[^1].TotalSteps)
        );
        Assert.Equal(
            [BacktestResult.RowsFile],
            Directory.GetFileSystemEntries(_bench.Folder).Select(Path.GetFileName)
        );
    }

    [Fact]
    public void The_open_rows_of_the_first_table_are_learned_and_a_leaked_input_is_not()
    {
        // No later label ever arrives, and each open row is true.
        var (result, rows) = _bench.Run(
            Table()
                .Number("refund", row => IsTrue(row) ? 1 + row : 0)
                .Boolean("y", row => IsTrue(row))
                .Date("known", row => Day(
                        row < 500 ? row / RowsPerDay
                        : row < FirstRow ? 45
                        : null
                    )),
            TenDays
        );

        Assert.Equal(0.5, rows[0].Constant, 0.1);
        Assert.Equal(
            Enumerable.Range(0, FirstRow).Average(row => IsTrue(row) ? 1 : 0),
            rows[^1].Constant,
            0.02
        );
        Assert.Contains(result.Notes, note =>
            note.Contains("'refund' is left out", StringComparison.Ordinal)
        );

        bool IsTrue(int row) => row is >= 500 and < FirstRow || _x[row] + _noise[row] > 0;
    }

    [Fact]
    public void The_first_update_doubts_a_training_whose_pattern_has_ended()
    {
        // The input decides the first table's class, and says nothing afterwards.
        var (result, _) = _bench.Run(
            Table().Boolean("y", row => (row < FirstRow ? _x[row] : _noise[row]) > 0),
            TenDays
        );

        var loss = result.Periods[1].Loss!;
        Assert.True(
            loss.NeverUpdated > 2 * loss.Constant && loss.Served < 1.25 * loss.Constant,
            $"{loss}"
        );
    }

    [Fact]
    public void No_prediction_depends_on_a_label_that_was_not_yet_known()
    {
        // These labels come after day 80, and some of them belong to the first table.
        bool IsLate(int row) => row > 78 * RowsPerDay || row % 7 == 0;
        var known = (int row) =>
            Day(IsLate(row) ? Math.Max(80, row / RowsPerDay) + 0.5 : row / RowsPerDay);
        var settings = TenDays with { Policy = new() { WaitSeconds = 100 * 86_400 } };

        var plain = _bench.Run(Table().Date("known", known).Number("y", Drifting), settings).Rows;
        var changed = _bench
            .Run(
                Table()
                    .Date("known", known)
                    .Number("y", row => Drifting(row) + (IsLate(row) ? 0.5 : 0)),
                settings
            )
            .Rows;

        var before = (int)(90 * RowsPerDay) - FirstRow;
        Assert.Equal(plain.Take(before), changed.Take(before));
        Assert.NotEqual(plain.Skip(before), changed.Skip(before));
    }

    [Fact]
    public void Cycles_start_daily_and_whenever_enough_outcomes_have_arrived()
    {
        var table = new MemoryDataset(900)
            .Date("t", row => Day(row / 300.0))
            .Number("x", row => _x[row])
            .Number("y", row => _x[row] + _noise[row]);

        int CountCycles(int needed) =>
            _bench
                .Run(
                    table,
                    Defaults with
                    {
                        Policy = new() { MinOutcomes = needed },
                        SkipsRetraining = true,
                    }
                )
                .Result.Cycles;

        Assert.Equal(2, CountCycles(1_000));

        // 42 outcomes arrive by 03:17, and the other 258 of a day start two more cycles.
        Assert.Equal(6, CountCycles(100));
    }

    [Fact]
    public void Rows_with_a_wrong_unit_are_held_and_listed()
    {
        bool IsBroken(int row) => row is >= 1_400 and < 1_600;

        var (result, rows) = _bench.Run(
            Table().Number("y", row => (5 + _x[row] + _noise[row]) * (IsBroken(row) ? 100 : 1)),
            TenDays
        );

        Assert.Equal(
            Enumerable.Range(1_400, 200),
            rows.Where(row => row.HeldCause is not null).Select(row => row.Row)
        );
        Assert.Equal(
            200,
            result.Events.Where(each => each.Kind is BacktestEventKind.Held).Sum(each => each.Rows)
        );
        Assert.Equal([0, 0, 0, 200, 0, 0, 0, 0], result.Periods.Select(period => period.HeldRows));
    }

    [Fact]
    public void An_input_with_a_wrong_unit_holds_only_its_own_rows()
    {
        // The first cycle gets only two of them, which must not make the others look familiar.
        var table = new MemoryDataset(1_300)
            .Date("t", row => Day(row / RowsPerDay))
            .Number("x", row => (10 + _x[row]) * (row is >= 998 and < 1_030 ? 1_000 : 1))
            .Number("y", row => _x[row] + _noise[row]);

        var rows = _bench.Run(table, TenDays with { Start = TimeOf(40) }).Rows;

        Assert.Equal(
            Enumerable.Range(998, 32),
            rows.Where(row => row.HeldCause is not null).Select(row => row.Row)
        );
    }

    [Fact]
    public void Silence_becomes_the_default_outcome_and_decisions_have_their_costs()
    {
        // Some returns come after the waiting time, and the table ends before the last ones.
        bool IsReturned(int row) =>
            _x[row] + _noise[row] > 1.5 && row + (row % 9 * RowsPerDay) < Rows;
        var table = Table()
            .Date("known", row => IsReturned(row) ? Day((row / RowsPerDay) + (row % 9)) : null)
            .Boolean("y", row => IsReturned(row) ? true : null);
        var settings = TenDays with
        {
            Policy = new()
            {
                DefaultOutcome = "false",
                WaitSeconds = 7 * 86_400,
                Calibrate = true,
            },
        };

        var total = _bench
            .Run(table, settings, "threshold: { false_negative_cost: 5 }")
            .Result.Total;

        Assert.InRange(total.MeanLabel!.Value, 0.1, 0.2);
        Assert.InRange(total.MeanPrediction!.Value / total.MeanLabel.Value, 0.75, 1.25);
        Assert.True(total.Cost!.Served < 0.8 * total.Cost.Constant, $"{total.Cost}");

        // The silence of the table's last week says nothing yet.
        Assert.InRange(total.Rows - total.Scored, 7 * RowsPerDay, 16 * RowsPerDay);
    }

    [Fact]
    public void A_table_in_any_order_and_split_by_time_gets_intervals()
    {
        var table = new MemoryDataset(Rows)
            .Date("t", row => Day(row * 7 % Rows / RowsPerDay))
            .Number("x", row => _x[row])
            .Number("y", row => (3 * _x[row]) + _noise[row]);

        var (result, rows) = _bench.Run(
            table,
            TenDays with
            {
                Policy = new() { Interval = 0.8 },
                Delay = TimeSpan.FromDays(2),
            },
            splits: new() { Time = "t" }
        );

        Assert.Equal(
            Enumerable.Range(FirstRow, Rows - FirstRow),
            rows.Select(row => row.Row * 7 % Rows)
        );
        Assert.Equal(FirstRow - (2 * RowsPerDay), result.TrainingRows);
        Assert.InRange(result.Periods[0].Coverage!.Value, 0.65, 0.95);
        Assert.InRange(result.Total.Coverage!.Value, 0.75, 0.85);
    }

    [Fact]
    public void A_cancelled_replay_stops_and_leaves_no_model()
    {
        using var observer = new RecordingObserver { StopAfter = 400 };

        Assert.Throws<OperationCanceledException>(() =>
            _bench.Run(Table().Number("y", Drifting), TenDays, observer: observer)
        );

        Assert.Equal(400, observer.Progress[^1].Step);
        Assert.Empty(Directory.GetDirectories(_bench.Folder));
    }

    [Theory]
    [InlineData("no time", "row 8 of table@1 has none")]
    [InlineData(
        "known early",
        "row 31 of table@1 has 2025-01-06 12:00:00 in 'known' and 2025-01-07 12:00:00 in 't'"
    )]
    [InlineData("one time", "'t' is 2025-01-06 in all of them")]
    [InlineData("never known", "got 0 of 800 earlier rows")]
    [InlineData("late start", "start: expected a time with rows before and after it")]
    [InlineData("many cycles", "every: expected at most 2,000 cycles")]
    [InlineData("many periods", "period: expected at most 400 periods")]
    [InlineData("numbers", "time: expected dates")]
    public void A_table_that_cannot_be_replayed_is_rejected_before_any_training(
        string fault,
        string message
    )
    {
        var table = new MemoryDataset(Rows)
            .Date("t", row => Day(
                    (fault, row) switch
                    {
                        ("no time", 7) => null,
                        ("one time", _) => 0,
                        _ => row / RowsPerDay,
                    }
                ))
            .Date("known", row => Day(
                    (fault, row) switch
                    {
                        ("known early", 30) => 0.5,
                        ("never known", _) => null,
                        _ => row / RowsPerDay,
                    }
                ))
            .Number("x", row => _x[row])
            .Number("y", Drifting);
        var settings = fault switch
        {
            "late start" => Defaults with { Start = TimeOf(500) },
            "many cycles" => Defaults with { Every = TimeSpan.FromMinutes(1) },
            "many periods" => Defaults with { Period = TimeSpan.FromHours(1) },
            "numbers" => Defaults with { Time = "x" },
            _ => Defaults,
        };

        var error = Assert.Throws<InvalidInputException>(() => _bench.Run(table, settings));

        Assert.Contains(message, error.Message);
        Assert.Empty(Directory.GetFileSystemEntries(_bench.Folder));
    }

    [Fact]
    public void A_candidate_input_that_was_constant_at_first_is_learned_once_the_rows_have_doubled()
    {
        const int Doubled = 1_400;
        var document = new BacktestDocument { CandidateInputs = ["x", "added", "absent"] };

        var (_, rows) = _bench.Run(
            Table().Number("added", Added).Number("y", Amount),
            TenDays with
            {
                Start = TimeOf(30),
                Policy = document.Override(own: null),
            }
        );

        Assert.InRange(ErrorOf(rows.Where(row => row.Row < 1_200)), 1, 3);
        Assert.InRange(ErrorOf(rows.Where(row => row.Row >= Doubled)), 0, 0.7);

        double Added(int row) => row < 600 ? 0 : _noise[row];

        double Amount(int row) => _x[row] + (1.5 * Added(row));

        double ErrorOf(IEnumerable<ReplayedRow> served) =>
            Math.Sqrt(served.Average(row => Math.Pow(row.Served - Amount(row.Row), 2)));
    }

    private static double[] Draw(int seed)
    {
        var random = new Random(seed);
        return
        [
            .. Enumerable
                .Range(0, Rows)
                .Select(_ =>
                    2 * (random.NextDouble() + random.NextDouble() + random.NextDouble() - 1.5)
                ),
        ];
    }

    private MemoryDataset Table() =>
        new MemoryDataset(Rows).Date("t", row => Day(row / RowsPerDay)).Number("x", row => _x[row]);

    private double Drifting(int row) => (2 * _x[row]) + (0.3 * _noise[row]) + (row / 800.0);
}
