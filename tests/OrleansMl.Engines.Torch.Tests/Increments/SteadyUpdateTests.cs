using OrleansMl.Engines.Torch.Tests.Training;
using static OrleansMl.Engines.Torch.Tests.Increments.Observation;
using static OrleansMl.Engines.Torch.Tests.Increments.UpdatedTable;

namespace OrleansMl.Engines.Torch.Tests.Increments;

/// <summary>A default update loses nothing while the data stays the same.</summary>
public sealed class SteadyUpdateTests
{
    [Fact]
    public async Task Small_batches_without_drift_do_no_harm_and_the_model_stays_bounded()
    {
        using var table = new UpdatedTable(Trees);
        var fresh = Above(10, 10_000, seed: 99);
        var first = await table.StartAsync(
            Above(10, 5_000, seed: 0),
            "trees: { num_iterations: 100 }"
        );

        var small = await table.UpdateAsync(
            Enumerable.Range(1, 5).Select(seed => Above(10, 250, seed))
        );
        var large = await table.UpdateAsync(Above(10, 1_500, seed: 6), Above(10, 1_500, seed: 7));
        var last = await table.UpdateAsync(Above(10, 1_500, seed: 8));

        Assert.InRange(LogLoss(small, fresh), 0, LogLoss(first, fresh));
        Assert.Equal(CountTrees(large), CountTrees(last));
        Assert.InRange(SizeOf(last), 0, 2.5 * SizeOf(first));

        static int CountTrees(TrainedModel model) =>
            File.ReadAllBytes(model.Outcome.WeightsPath).AsSpan().Count("\nTree="u8);

        static double SizeOf(TrainedModel model) => new FileInfo(model.Outcome.OnnxPath).Length;
    }

    [Fact]
    public async Task An_update_of_default_trees_keeps_what_twenty_rows_have_taught()
    {
        using var table = new UpdatedTable(Trees);
        await table.StartAsync(Separable(20, seed: 0));

        var updated = await table.UpdateAsync(Separable(10, seed: 1));

        Assert.InRange(LogLoss(updated, Separable(1_000, seed: 99)), 0, 0.1);

        static List<Observation> Separable(int count, int seed) =>
            Draw(count, seed).ConvertAll(row => row with { Label = row.A > 0 ? "over" : "below" });
    }

    [Fact]
    public async Task Ten_new_rows_change_next_to_nothing()
    {
        using var table = new UpdatedTable(Trees);
        var fresh = Above(10, 10_000, seed: 99);
        var first = await table.StartAsync(Above(10, 20_000, seed: 0));

        var second = await table.UpdateAsync(Above(10, 10, seed: 1));

        Assert.Equal(LogLoss(first, fresh), LogLoss(second, fresh), 0.001);
    }

    [Fact]
    public async Task Balanced_class_weights_keep_their_recall_and_the_counts_are_those_of_the_dataset()
    {
        using var table = new UpdatedTable(Trees, ", loss: { class_weights: balanced }");
        var fresh = Above(14, 20_000, seed: 99);
        var first = await table.StartAsync(Above(14, 20_000, seed: 0));

        var second = await table.UpdateAsync(Above(14, 2_000, seed: 1));

        Assert.InRange(Recalls(second, fresh)["over"], Recalls(first, fresh)["over"] - 0.02, 1);
        var counts = second.Outcome.Evaluations[^1].Outputs["y"].TrainingCounts;
        Assert.Equal(0.051, (double)counts[1] / counts.Sum(), 0.005);
    }

    [Theory]
    [InlineData(Trees)]
    [InlineData(Linear)]
    public async Task Sample_weights_decide_what_an_update_learns(string kind)
    {
        using var table = new UpdatedTable(kind, ", sample_weight: w");
        await table.StartAsync(Mixed(seed: 0));

        var updated = await table.UpdateAsync(Mixed(seed: 1));

        Assert.InRange(Rmse(updated, Draw(2_000, seed: 99)), 0, 1.25);

        static Observation[] Mixed(int seed)
        {
            Observation[] rows =
            [
                .. Draw(1_000, seed).Select(row => row with { Weight = 1 }),
                .. Draw(1_000, seed + 50, shift: 8).Select(row => row with { Weight = 0.001 }),
            ];
            new Random(0).Shuffle(rows);
            return rows;
        }
    }

    [Theory]
    [InlineData(Trees)]
    [InlineData(Linear)]
    public async Task A_batch_that_is_sorted_by_its_target_is_no_shift(string kind)
    {
        using var table = new UpdatedTable(kind);
        var fresh = Draw(4_000, seed: 99);
        var first = await table.StartAsync(Sorted(3_000, seed: 0));

        var updated = await table.UpdateAsync(Sorted(1_000, seed: 1));

        Assert.InRange(Rmse(updated, fresh), 0, 1.03 * Rmse(first, fresh));

        static List<Observation> Sorted(int count, int seed) =>
            [.. Draw(count, seed).OrderBy(row => row.Y)];
    }

    [Theory]
    [InlineData(-9999)]
    [InlineData(1e30)]
    public async Task A_sentinel_does_not_ruin_this_linear_update_or_the_next(double value)
    {
        using var table = new UpdatedTable(Linear);
        var fresh = Draw(2_000, seed: 99);
        await table.StartAsync(Draw(2_000, seed: 0));
        var batch = Draw(400, seed: 1)
            .ConvertAll(row => row.Time % 40 == 0 ? row with { A = value } : row);

        var spoiled = await table.UpdateAsync(batch);
        var next = await table.UpdateAsync(Draw(400, seed: 2));

        Assert.Contains("10 new rows whose 'a'", spoiled.Report, StringComparison.Ordinal);
        Assert.InRange(Math.Max(Rmse(spoiled, fresh), Rmse(next, fresh)), 0, 1.05);
    }

    private static List<Observation> Above(double limit, int count, int seed) =>
        Draw(count, seed).ConvertAll(row => row with { Label = row.Y > limit ? "over" : "below" });
}
