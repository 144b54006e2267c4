using static OrleansMl.Engines.Torch.Tests.Increments.Observation;
using static OrleansMl.Engines.Torch.Tests.Increments.UpdatedTable;

namespace OrleansMl.Engines.Torch.Tests.Increments;

/// <summary>A default update follows a shift, and learns new categories and classes without forgetting the old ones.</summary>
public sealed class ShiftedUpdateTests
{
    public static MatrixTheoryData<string, string> Losses =>
        new(
            [Trees, Linear],
            ["quantile, quantile: 0.9", "mean_absolute", "huber", "poisson", "tweedie"]
        );

    [Theory]
    [InlineData(Trees)]
    [InlineData(Linear)]
    public async Task The_newest_rows_of_a_time_split_are_learned_and_a_shift_is_named(string kind)
    {
        using var table = new UpdatedTable(kind, isSplitByTime: true);
        var fresh = Draw(2_000, seed: 99, shift: 5);
        await table.StartAsync(Draw(10_000, seed: 0));

        var updated = await table.UpdateAsync(Draw(1_000, seed: 1, start: 10_000, shift: 5));

        Assert.InRange(Rmse(updated, fresh), 0, 2.5);
        Assert.Contains("second fit", updated.Report, StringComparison.Ordinal);
        Assert.InRange(Rmse(table.Retrain("half_life: 200"), fresh), 0, 1.3);
        Assert.All([updated.Report, table.Retrain().Report], report =>
        {
            Assert.Contains("show a shift", report, StringComparison.Ordinal);
            Assert.DoesNotContain("overfits", report, StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData(Trees, false, 1.25)]
    [InlineData(Trees, true, 1.25)]
    [InlineData(Linear, false, 1.05)]
    [InlineData(Linear, true, 1.05)]
    public async Task A_new_category_is_learned_and_the_old_ones_stay(
        string kind,
        bool isSplitByTime,
        double maxRmse
    )
    {
        using var table = new UpdatedTable(kind, isSplitByTime: isSplitByTime);
        var first = await table.StartAsync(InTwoShops(Draw(4_000, seed: 0)));

        var second = await table.UpdateAsync(
            In("west", Draw(1_000, seed: 1, start: 4_000, shift: 6))
        );

        Assert.InRange(Rmse(second, In("west", Draw(2_000, seed: 99, shift: 6))), 0, maxRmse);
        var fresh = In("north", Draw(2_000, seed: 98));
        Assert.InRange(Rmse(second, fresh), 0, 1.03 * Rmse(first, fresh));

        static List<Observation> In(string shop, List<Observation> rows) =>
            rows.ConvertAll(row => row with { Category = shop });
    }

    [Theory]
    [InlineData(Trees)]
    [InlineData(Linear)]
    public async Task A_batch_of_only_a_new_class_is_learned_without_displacing_the_others(
        string kind
    )
    {
        using var table = new UpdatedTable(kind);
        await table.StartAsync(Labeled(seed: 0).FindAll(row => row.Label is not "new"));

        var updated = await table.UpdateAsync(Labeled(seed: 1).FindAll(row => row.Label is "new"));

        Assert.All(Recalls(updated, Labeled(seed: 99)).Values, recall =>
            Assert.InRange(recall, 0.9, 1)
        );

        static List<Observation> Labeled(int seed) =>
            Draw(4_000, seed)
                .ConvertAll(row =>
                    row with
                    {
                        Label = row switch
                        {
                            { B: > 1 } => "new",
                            { A: > 0 } => "over",
                            _ => "below",
                        },
                    }
                );
    }

    [Theory]
    [MemberData(nameof(Losses))]
    public async Task Every_loss_follows_a_shift(string kind, string loss)
    {
        var output = $", loss: {{ type: {loss} }}";
        var level = loss.StartsWith("quantile", StringComparison.Ordinal) ? 0.9 : 0.5;
        using var table = new UpdatedTable(kind, output);
        using var reference = new UpdatedTable(kind, output);
        var fresh = Sales(4_000, seed: 99, shift: 3);
        await table.StartAsync(Sales(2_000, seed: 0, shift: 0));

        var updated = await table.UpdateAsync(
            Enumerable.Range(1, 3).Select(seed => Sales(1_000, seed, shift: 3))
        );

        var retrained = await reference.StartAsync(Sales(3_000, seed: 1, shift: 3));
        Assert.InRange(
            PinballLoss(updated, fresh, level),
            0,
            1.12 * PinballLoss(retrained, fresh, level)
        );

        static List<Observation> Sales(int count, int seed, double shift) =>
            InTwoShops(Draw(count, seed, shift: shift + 5))
                .ConvertAll(row => row.Category is "north" ? row with { Y = row.Y + 3 } : row);
    }

    [Theory]
    [InlineData(Trees)]
    [InlineData(Linear)]
    public async Task New_ids_are_learned_and_old_ones_are_kept(string kind)
    {
        Range oldUsers = ..1_000,
            newUsers = 1_000..1_500;
        var random = CreateRandom(7);
        var users = Enumerable
            .Range(0, 1_500)
            .Select(user => (Id: $"u{user}", Effect: 2 * Normal(random)))
            .ToArray();
        using var table = new UpdatedTable(kind);
        await table.StartAsync(Visits(12_000, seed: 0, oldUsers));

        var updated = await table.UpdateAsync(
            Enumerable.Range(1, 3).Select(seed => Visits(2_000, seed, newUsers))
        );

        var retrained = table.Retrain();
        Assert.All([Visits(4_000, seed: 99, oldUsers), Visits(4_000, seed: 99, newUsers)], fresh =>
            Assert.InRange(Rmse(updated, fresh), 0, 1.06 * Rmse(retrained, fresh))
        );

        List<Observation> Visits(int count, int seed, Range among) =>
            [
                .. Draw(count, seed)
                    .Zip(CreateRandom(seed + 100).GetItems(users[among], count), (row, user) =>
                        row with
                        {
                            Category = user.Id,
                            Y = row.Y + user.Effect,
                        }
                    ),
            ];
    }

    private static List<Observation> InTwoShops(List<Observation> rows) =>
        rows.ConvertAll(row => row with { Category = row.Time % 2 == 0 ? "north" : "south" });
}
