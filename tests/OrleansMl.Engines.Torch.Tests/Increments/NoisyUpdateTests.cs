using OrleansMl.Engines.Torch.Tests.Backtests;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Tests.Increments;

public sealed class NoisyUpdateTests
{
    private const int FirstRows = 2_000;
    private const int CycleRows = 200;

    [Theory]
    [InlineData(0, 1.015)]
    [InlineData(0.5, 0.97)]
    public void The_first_updates_follow_a_drift_but_not_the_noise(double drift, double maxRatio)
    {
        var table = new MemoryDataset(FirstRows + (4 * CycleRows))
            .Date("t", row => BacktestBench.Day(row / CycleRows))
            .Date("known", row => BacktestBench.Day((row / CycleRows) + 0.5))
            .Number("a", row => Draw(row, 0))
            .Number("b", row => Draw(row, 1))
            .Number("c", row => Draw(row, 2))
            .Number("y", row => Draw(row, 0) + (2 * Draw(row, 3)) + (row < FirstRows ? 0 : drift));
        using var bench = new BacktestBench();

        var (result, _) = bench.Run(
            table,
            BacktestBench.Defaults with
            {
                Start = BacktestBench.TimeOf(FirstRows / CycleRows),
                Every = TimeSpan.FromDays(1),
                Period = TimeSpan.FromDays(1),
                SkipsRetraining = true,
            },
            null,
            "model_type: trees"
        );

        var updated = result.Periods.Skip(1).ToList();
        Assert.True(result.Total.Promotions > 0, string.Join(' ', result.Events));
        Assert.InRange(
            updated.Sum(period => period.Loss!.Served)
                / updated.Sum(period => period.Loss!.NeverUpdated),
            0.5,
            maxRatio
        );
    }

    private static double Draw(int row, int column) =>
        (2 * new SplitMix64((ulong)((4 * row) + column)).NextDouble()) - 1;
}
