using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Retraining.Core.Backtests;
using static OrleansMl.Engines.Torch.Tests.Backtests.BacktestBench;

namespace OrleansMl.Engines.Torch.Tests.Backtests;

public sealed class RuleReplayTests : IDisposable
{
    private const int Rows = 1_200;
    private const int FirstRow = 400;

    private static readonly BacktestSettings WithRule = Defaults with
    {
        Rule = "today",
        Every = TimeSpan.FromDays(5),
        SkipsRetraining = true,
    };

    private static readonly BacktestSettings WithoutRows = WithRule with
    {
        Start = DateTimeOffset.MinValue,
    };

    private readonly BacktestBench _bench = new();
    private readonly double[] _x = Draw(seed: 1);
    private readonly double[] _noise = Draw(seed: 2);

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void Without_rows_the_rule_serves_until_a_model_costs_clearly_less()
    {
        var (result, rows) = _bench.Run(
            Table().Boolean("y", row => IsLate(row)).Boolean("today", row => _x[row] > 0.7),
            WithoutRows,
            "threshold: { false_negative_cost: 3 }"
        );

        var early = result.Periods[0];
        Assert.Equal(
            (0, Rows, Rows),
            (result.TrainingRows, result.Total.Rows, result.Total.Scored)
        );
        Assert.Equal((early.Rows, early.Cost!.Served), (early.RuleRows, early.Cost.Rule));
        Assert.Equal(rows.Count(row => row.Version == 1), result.Total.RuleRows);
        Assert.InRange(result.Total.RuleRows, 100, 600);
        Assert.Equal(
            Enumerable
                .Range(0, Rows)
                .Average(row =>
                    IsLate(row) == _x[row] > 0.7 ? 0
                    : IsLate(row) ? 3
                    : 1
                ),
            result.Total.Cost!.Rule!.Value,
            1e-9
        );
        Assert.StartsWith("The model beats the rule.", BacktestVerdict.Of(result));

        bool IsLate(int row) => _x[row] + (0.2 * _noise[row]) > 0;
    }

    [Fact]
    public void A_rule_that_no_model_beats_serves_throughout()
    {
        var (result, rows) = _bench.Run(
            Table().Number("y", Amount).Number("today", row => 2 * _x[row]),
            WithRule with
            {
                Every = TimeSpan.FromDays(20),
            }
        );

        Assert.All(rows, row => Assert.Equal(2 * _x[row.Row], row.Served, 1e-6));
        Assert.Equal(
            Math.Sqrt(_noise.Skip(FirstRow).Average(noise => noise * noise)),
            result.Total.Loss!.Rule!.Value,
            1e-9
        );
        Assert.All(result.Events, each => Assert.Equal(BacktestEventKind.Rejected, each.Kind));
        Assert.StartsWith("No model clearly beats the rule", BacktestVerdict.Of(result));
    }

    [Fact]
    public void A_first_training_that_beats_the_rule_serves_from_the_start()
    {
        var (result, rows) = _bench.Run(
            Table()
                .Text("y", row => Amount(row) switch
                    {
                        < -1 => "low",
                        < 1 => "middle",
                        _ => "high",
                    })
                .Text("today", _ => "middle"),
            WithRule with
            {
                Every = TimeSpan.FromDays(10),
                SkipsRetraining = false,
            }
        );

        Assert.Equal(
            (FirstRow, 0, 2),
            (result.TrainingRows, result.Total.RuleRows, rows[0].Version)
        );
        Assert.All(result.Periods, period => Assert.True(period.Loss!.Served < period.Loss.Rule));

        // A rule that always names one class is as good as the known frequencies.
        Assert.Equal(result.Total.Loss!.Constant, result.Total.Loss.Rule!.Value, 0.02);
    }

    [Theory]
    [InlineData(null, "row 8 of table@1 has none")]
    [InlineData("soon", "expected a number in 'today' for every row, but row 8")]
    public void A_row_for_which_the_rule_has_no_label_is_named(string? value, string message)
    {
        var table = Table().Number("y", Amount).Text("today", row => row == 7 ? value : "1");

        var error = Assert.Throws<InvalidInputException>(() => _bench.Run(table, WithRule));

        Assert.Contains(message, error.Message);
    }

    private static double[] Draw(int seed)
    {
        var random = new Random(seed);
        return [.. Enumerable.Range(0, Rows).Select(_ => (2 * random.NextDouble()) - 1)];
    }

    private MemoryDataset Table() =>
        new MemoryDataset(Rows).Date("t", row => Day(row / 20.0)).Number("x", row => _x[row]);

    private double Amount(int row) => (2 * _x[row]) + _noise[row];
}
