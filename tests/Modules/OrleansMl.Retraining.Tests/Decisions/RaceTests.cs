using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Core.Races;
using static OrleansMl.Retraining.Tests.Decisions.FakeLoop;

namespace OrleansMl.Retraining.Tests.Decisions;

public sealed class RaceTests
{
    [Theory]
    [InlineData(1.0, 0.5, ReplacementKind.Constant)]
    [InlineData(-1.0, 0.5, ReplacementKind.FirstVersion)]
    public void The_best_rival_of_a_losing_champion_comes_first(
        double served,
        double first,
        ReplacementKind winner
    )
    {
        var loop = new FakeLoop();

        loop.Collect(loop.Outcomes(400, served, mean: served < 0 ? first : 0), Number(first));

        Assert.Equal(2, loop.Race.FindDefeats().Count);
        Assert.Equal(winner, loop.Race.FindDefeats()[0].Winner);
        Assert.Equal(RaceAlerts.Cause, loop.State.Race.Alert!.Cause);
    }

    [Fact]
    public void The_first_version_is_not_described_as_its_own_rival()
    {
        var loop = new FakeLoop();

        loop.Collect(loop.Outcomes(1_000, served: 1), Number(1));

        Assert.EndsWith(
            "above that of a constant.",
            loop.Race.Describe(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void The_lead_does_not_depend_on_how_the_rows_are_divided_into_cycles()
    {
        var once = new FakeLoop();
        var often = new FakeLoop();
        List<OutcomeRow> rows = [.. once.Outcomes(1_000, 1), .. once.Outcomes(1_000, 0)];

        once.Collect(rows, Number(2));
        foreach (var part in rows.Chunk(20))
            often.Collect(part, Number(2));

        Assert.Equal(once.Race.Describe(), often.Race.Describe());
        Assert.Equal(
            "The served RMSE is 12.6% above that of a constant, and 49.6% below that of version 1.",
            once.Race.Describe()
        );
        Assert.InRange(
            JsonSerializer.Serialize(often.State.Race, ContractsJson.Options).Length,
            1,
            3_000
        );
    }

    [Fact]
    public void A_late_outcome_meets_the_constant_of_its_predictions_time()
    {
        var loop = new FakeLoop();
        var early = loop.Outcomes(2_000, served: 1, mean: 3);

        // A constant that knew the first part would predict 1.5.
        loop.Collect(early[..1_000]);
        loop.Collect(early[1_000..]);
        Assert.Empty(loop.Race.FindDefeats());

        loop.Collect(loop.Outcomes(4_000, served: 1, mean: 3));
        Assert.Single(loop.Race.FindDefeats());
    }

    [Fact]
    public void Weights_keep_a_rarely_reported_class_from_deciding()
    {
        var loop = new FakeLoop(Binary);
        var positive = loop.Outcome(Probability(0.3), new("true", null));
        var negative = loop.Outcome(Probability(0.3), new("false", null)) with { Weight = 24 };

        loop.Collect([
            .. Enumerable.Range(0, 600).Select(row => row % 2 == 0 ? positive : negative),
        ]);

        Assert.Single(loop.Race.FindDefeats());
        Assert.Equal(0.04, loop.State.Race.Constants[^1].Classes!["true"], 3);
    }

    [Fact]
    public void Rows_that_happen_to_lack_a_rare_class_defeat_nobody()
    {
        var loop = new FakeLoop(Binary);

        loop.Collect([
            .. Enumerable.Repeat(loop.Outcome(Probability(0.06), new("false", null)), 100),
        ]);

        Assert.True(loop.State.Race.AgainstConstant.FindLead(loop.Race.Loss) < -0.4);
        Assert.Empty(loop.Race.FindDefeats());
    }

    [Fact]
    public void One_outlier_defeats_nobody()
    {
        var loop = new FakeLoop();

        loop.Collect([.. loop.Outcomes(300, 0), loop.Outcome(Number(1e6), new(null, 0))]);

        Assert.Empty(loop.Race.FindDefeats());
    }

    [Fact]
    public void A_model_with_class_weights_races_only_its_first_version()
    {
        var loop = new FakeLoop($"{Binary}, loss: {{class_weights: balanced}}");

        loop.Collect(
            [.. Enumerable.Repeat(loop.Outcome(Probability(0.5), new("false", null)), 500)],
            Probability(0.4)
        );

        Assert.Equal(ReplacementKind.FirstVersion, Assert.Single(loop.Race.FindDefeats()).Winner);
    }

    [Fact]
    public void A_champion_that_has_caught_up_stays()
    {
        var loop = new FakeLoop();
        loop.Collect(loop.Outcomes(500, 2));

        loop.Collect(loop.Outcomes(100, served: 1, mean: 1));

        Assert.Empty(loop.Race.FindDefeats());
        Assert.NotNull(loop.State.Race.Alert);
    }

    [Fact]
    public void Predictions_from_before_a_replacement_do_not_cause_another()
    {
        var loop = new FakeLoop();
        var late = loop.Outcomes(500, 2);
        loop.Collect(loop.Outcomes(500, 2));
        loop.MoveAlias(loop.Replace(ReplacementKind.Training).Version);

        loop.Collect(late);
        Assert.Empty(loop.Race.FindDefeats());
        Assert.NotNull(loop.State.Race.Alert);

        loop.Collect(loop.Outcomes(100, 0));
        Assert.Null(loop.State.Race.Alert);
    }

    [Theory]
    [InlineData(0.9, 200, ReplacementKind.Training)]
    [InlineData(1.1, 200, ReplacementKind.Constant)]
    [InlineData(0.9, 9, null)]
    public void A_training_from_scratch_must_beat_the_winner(
        double loss,
        int rows,
        ReplacementKind? expected
    )
    {
        var loop = new FakeLoop();
        loop.Promote();
        loop.Collect(loop.Outcomes(500, 2));

        var verdict = loop.Judge().Judge(Slice(loss, against: 2, baseline: 1, rows));

        Assert.False(loop.Update.Continues);
        Assert.Equal(expected, verdict.Replacement);
        Assert.Equal(expected is null, verdict.Obstacle is not null);
    }

    [Fact]
    public void The_winner_follows_a_training_from_scratch_that_has_lost_too()
    {
        var loop = new FakeLoop();
        loop.Collect(loop.Outcomes(500, 2));
        loop.MoveAlias(loop.Replace(ReplacementKind.Training).Version);
        loop.Collect(loop.Outcomes(500, 2));

        var verdict = loop.Judge().Judge(Slice(0.99, against: 2, baseline: 1));

        Assert.Equal(ReplacementKind.Constant, verdict.Replacement);
    }

    [Theory]
    [InlineData(0.5, false)]
    [InlineData(0.01, true)]
    public void A_fallback_stays_until_a_version_is_clearly_better(double pValue, bool recovers)
    {
        var loop = new FakeLoop();
        loop.Collect(loop.Outcomes(500, 2));
        loop.MoveAlias(loop.Replace(ReplacementKind.Constant).Version);
        loop.Collect(loop.Outcomes(500, 0));

        var verdict = loop.Judge().Judge(Slice(0.95, against: 1, pValue: pValue));

        Assert.False(loop.Update.Continues);
        Assert.Null(RollbackRules.FindComparison(loop.Cycle, loop.Rows));
        Assert.NotNull(loop.State.Race.Alert);
        Assert.Equal(recovers, verdict.Obstacle is null);
    }

    [Fact]
    public void A_fallback_that_an_erasure_affected_yields_to_an_equal_version()
    {
        var loop = new FakeLoop();
        loop.Collect(loop.Outcomes(500, 2));
        loop.MoveAlias(loop.Replace(ReplacementKind.FirstVersion).Version);
        loop.Collect(loop.Outcomes(500, 0));

        var update = new UpdateRules(loop.Cycle, loop.Rows, open: null) { HasErasedRows = true };

        Assert.Null(new CandidateRules(update, new(Model, 3)).FindComparison());
    }

    [Theory]
    [InlineData("work/promotion", false)]
    [InlineData("canary", false)]
    [InlineData("ann", true)]
    public void The_replacement_of_a_persons_choice_is_proposed(string by, bool isProposed)
    {
        var loop = new FakeLoop();
        loop.State = UpdateRules.Record(loop.State, loop.Train());
        loop.MoveAlias(2, by);
        loop.Collect(loop.Outcomes(500, 2));

        Assert.Equal(isProposed, loop.Replace(ReplacementKind.Constant).IsProposed);
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(0, true)]
    public void A_return_to_an_applications_earlier_class_is_no_choice_of_a_model(
        int lastOfOtherClass,
        bool isChosen
    )
    {
        var loop = new FakeLoop();
        loop.Promote();
        loop.MoveAlias(1, "ann");

        var cycle = loop.Cycle with
        {
            Snapshot = loop.Cycle.Snapshot with { RowClasses = new() },
            State = loop.State with { Schema = new() { Past = [new(lastOfOtherClass, ["y"])] } },
        };

        Assert.Equal(isChosen, cycle.IsChosenByPerson);
    }

    [Fact]
    public void A_training_of_the_users_begins_a_new_race()
    {
        var loop = new FakeLoop();
        loop.Collect(loop.Outcomes(500, 2));

        loop.MoveAlias(loop.Train().Version, "ann");

        Assert.Equal(2, loop.Race.State.First);
        Assert.Null(loop.Race.Describe());
    }
}
