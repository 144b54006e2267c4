using OrleansMl.Core.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Increments;

public sealed class OpenRowTests
{
    private const string Trees = "model_type: trees";
    private const string Linear = "";
    private const string Ensemble =
        "model_type: ensemble\nmembers: [{ model_type: trees }, { model_type: network }]";

    [Theory]
    [InlineData(Trees)]
    [InlineData(Linear)]
    [InlineData(Ensemble)]
    public void Only_the_correction_follows_the_open_rows_even_without_new_ones(string kind)
    {
        using var table = new PeriodTable(period => period == 3 ? 1 : 0, kind);
        var first = table.Train();

        var following = table.Update(first.Start, mature: 1, open: 2);
        var next = table.Update(following.Start, mature: 2, open: 0);

        Assert.InRange(PeriodTable.LevelOf(following.Outcome), 0.35, 1.1);
        Assert.Contains(following.Outcome.Notes, note =>
            note.Contains("560 open rows", StringComparison.Ordinal)
        );
        Assert.InRange(PeriodTable.LevelOf(next.Outcome), -0.15, 0.15);
    }

    [Theory]
    [InlineData(Trees)]
    [InlineData(Linear)]
    public void The_stable_model_is_the_same_whatever_the_open_rows_say(string kind)
    {
        var stable = Array.ConvertAll([0.0, 1.0], level =>
        {
            using var table = new PeriodTable(period => period > 2 ? level : 0, kind);
            var update = table.Update(table.Train().Start, mature: 2, open: 2);
            return Carried(update.Outcome, "stable.")
                .SelectMany(array => array.Data.ToArray())
                .ToArray();
        });

        Assert.NotEmpty(stable[0]);
        Assert.Equal(stable[0], stable[1]);
    }

    [Theory]
    [InlineData(Trees)]
    [InlineData(Linear)]
    public void The_judged_fit_aims_at_the_mature_rows_and_holds_out_those_that_were_never_open(
        string kind
    )
    {
        using var table = new PeriodTable(period => period > 3 ? 1 : 0, kind);
        var champion = table.Update(table.Train().Start, mature: 1, open: 3);

        var update = table.Update(champion.Start, mature: 2, open: 3).Outcome;

        var file = SafetensorsFile.Read(update.JudgedPath);
        var judged = JudgedPredictions.Of(file.Tensors, file.Metadata).Rows;
        Assert.NotEmpty(judged);
        Assert.All(judged, row => Assert.True(row % 10 > 6));
        Assert.InRange(
            update.Evaluations.Single(each => each.Split == "test").Metrics["rmse"],
            0.5,
            0.68
        );
        Assert.InRange(PeriodTable.LevelOf(update), 0.55, 1.3);
        Assert.DoesNotContain(update.Notes, note =>
            note.StartsWith("Warning", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(Trees)]
    [InlineData(Linear)]
    public void Only_rows_that_are_newer_than_the_last_open_rows_vote(string kind)
    {
        using var table = new PeriodTable(_ => 0, kind);
        var champion = table.Update(table.Train().Start, mature: 1, open: 2);

        var matured = table.Update(champion.Start, mature: 2, open: 1);
        var later = table.Update(champion.Start, mature: 2, open: 2);

        Assert.Equal(VotesOf(champion.Outcome), VotesOf(matured.Outcome));
        Assert.NotEqual(VotesOf(champion.Outcome), VotesOf(later.Outcome));

        static byte[] VotesOf(TrainingOutcome outcome) =>
            Carried(outcome, "blend.").Single().Data[..(2 * sizeof(double))].ToArray();
    }

    [Fact]
    public void Open_rows_in_another_unit_are_not_followed()
    {
        using var table = new PeriodTable(period => period == 4 ? 20 : 0, Trees);

        var update = table.Update(table.Train().Start, mature: 1, open: 3).Outcome;

        Assert.InRange(PeriodTable.LevelOf(update), -1, 2);
        Assert.Contains(update.Notes, note =>
            note.StartsWith("Warning: following the open rows", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(Trees)]
    [InlineData(Linear)]
    public void Outcome_weights_count_in_a_training_and_in_the_open_rows(string kind)
    {
        // Weighting the upper half of the noise by 4 raises its mean by 0.3.
        using var mature = new PeriodTable(_ => 0, kind)
        {
            WeightOf = (_, noise) => noise > 0 ? 4 : double.NaN,
        };
        using var open = new PeriodTable(_ => 0, kind)
        {
            WeightOf = (period, noise) => period > 1 && noise < 0 ? 0.01 : double.NaN,
        };

        var trained = mature.Train();

        Assert.InRange(PeriodTable.LevelOf(trained.Outcome), 0.2, 0.4);
        Assert.InRange(
            PeriodTable.LevelOf(mature.Update(trained.Start, mature: 2, open: 2).Outcome),
            0.18,
            0.42
        );
        Assert.InRange(
            PeriodTable.LevelOf(open.Update(open.Train().Start, mature: 1, open: 2).Outcome),
            0.2,
            0.6
        );
    }

    [Fact]
    public void A_network_repeats_weighted_outcomes_and_ignores_open_rows()
    {
        using var table = new PeriodTable(period => period > 2 ? 5 : 0, "combiner: { hidden: [8] }")
        {
            WeightOf = (_, noise) => noise > 0 ? 4 : double.NaN,
        };

        var trained = table.Train();
        var update = table.Update(trained.Start, mature: 2, open: 2);

        Assert.InRange(PeriodTable.LevelOf(trained.Outcome), 0.18, 0.42);
        Assert.InRange(PeriodTable.LevelOf(update.Outcome), 0.18, 0.42);
    }

    private static IEnumerable<SafetensorsTensor> Carried(TrainingOutcome outcome, string kind) =>
        SafetensorsFile
            .Read(outcome.JudgedPath)
            .Tensors.Where(array =>
                array.Name.StartsWith(
                    JudgedPredictions.CarriedPrefix + kind,
                    StringComparison.Ordinal
                )
            );
}
