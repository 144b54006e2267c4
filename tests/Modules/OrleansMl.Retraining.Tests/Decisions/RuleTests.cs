using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Retraining.Core.Decisions;

namespace OrleansMl.Retraining.Tests.Decisions;

public sealed class RuleTests
{
    private const string Costly = $"{FakeLoop.Binary}, threshold: {{ false_negative_cost: 10 }}";

    [Theory]
    [InlineData(1.0, 0, 10)]
    [InlineData(0.85, 95, 100)]
    public void Of_a_hundred_models_that_are_looked_at_in_forty_cycles_only_better_ones_win(
        double error,
        int least,
        int most
    )
    {
        var task = new FakeLoop().Cycle.Champion;
        var random = new Random(1);

        var wins = Enumerable.Range(0, 100).Count(_ => Wins());

        Assert.InRange(wins, least, most);

        bool Wins()
        {
            var comparison = new RuleComparison();
            for (var cycle = 2; cycle < 42 && !comparison.IsWon(task); cycle++)
                comparison = comparison.Add(
                    task,
                    [
                        .. Enumerable
                            .Range(0, 50)
                            .Select(_ => (Draw(error), Draw(1), new GroundTruth(null, 0), 1.0)),
                    ],
                    Math.Exp(-2.0 / (50 * cycle))
                );
            return comparison.IsWon(task);
        }

        PredictedValue Draw(double scale) => FakeLoop.Number(scale * (random.NextDouble() - 0.5));
    }

    [Theory]
    [InlineData(FakeLoop.Binary, true)]
    [InlineData(Costly, false)]
    public void With_costs_better_probabilities_lose_to_cheaper_decisions(string output, bool wins)
    {
        var task = new FakeLoop(output).Cycle.Champion;
        var always = FakeLoop.Probability(0.2) with { Label = "true" };

        var comparison = Compare(task, isTrue => FakeLoop.Probability(isTrue ? 0.45 : 0.1), always);

        Assert.Equal((wins, !wins), (comparison.IsWon(task), comparison.IsLost(task)));
    }

    [Fact]
    public void A_model_with_clearly_more_wrong_classes_does_not_win()
    {
        var task = new FakeLoop(FakeLoop.Binary).Cycle.Champion;

        var comparison = Compare(
            task,
            isTrue => FakeLoop.Probability(isTrue ? 0.9 : 0.1) with { Label = "true" },
            FakeLoop.Probability(0.2)
        );

        Assert.True(comparison.FindLead(task) > 0.5);
        Assert.False(comparison.IsWon(task));
    }

    [Theory]
    [InlineData(FakeLoop.Binary, true)]
    [InlineData(Costly, false)]
    [InlineData($"{FakeLoop.Binary}, threshold: {{ recall: 0.9 }}", false)]
    [InlineData($"{FakeLoop.Binary}, loss: {{ class_weights: balanced }}", false)]
    public void The_rule_replaces_a_model_with_clearly_more_wrong_classes_unless_those_are_intended(
        string output,
        bool replaces
    )
    {
        var task = new FakeLoop(output).Cycle.Champion;

        var comparison = Compare(
            task,
            isTrue => FakeLoop.Probability(isTrue ? 0.9 : 0.1) with { Label = "true" },
            FakeLoop.Probability(0.2)
        );

        Assert.True(comparison.FindLead(task) > 0.5);
        Assert.Equal(
            replaces
                ? "the served class is wrong for 80.0% of the recent outcomes, against 20.0% for the rule"
                : null,
            comparison.FindDefeat(task)?.Finding
        );
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(10, false)]
    public void The_rule_replaces_a_model_only_if_its_callers_send_the_rules_prediction(
        int lacking,
        bool replaces
    )
    {
        var loop = new FakeLoop();
        var task = loop.Cycle.Champion;
        var rows = loop.Outcomes(200, served: 3)
            .Select(
                (row, index) =>
                    row with
                    {
                        Prediction = row.Prediction with
                        {
                            Inputs = index < lacking ? "{}" : """{"rule_prediction":"0"}""",
                        },
                    }
            );

        var race = new RuleRace().Add(task, [.. rows], _ => true, discount: 1);

        Assert.Equal(replaces, race.FindDefeat(task) is { Winner: ReplacementKind.Rule });
    }

    [Fact]
    public void An_applications_model_is_trained_from_scratch_whenever_its_rows_have_doubled()
    {
        var loop = new FakeLoop();
        loop.Collect(loop.Outcomes(100, served: 0));
        loop.Promote();
        loop.State = loop.State with { TrainedRows = 1_000 };
        List<long> fromScratch = [];
        for (var cycle = 0; cycle < 40; cycle++)
        {
            loop.Collect(loop.Outcomes(100, served: 0));
            var rules = new UpdateRules(
                loop.Cycle with
                {
                    Policy = new() { CandidateInputs = ["x"] },
                },
                loop.Rows,
                open: null
            );
            if (!rules.Continues)
                fromScratch.Add(loop.Rows.Rows);
            loop.State = rules.Conclude(loop.State, loop.Promote());
        }

        Assert.Equal([2_000, 4_000], fromScratch);
    }

    // Half of the outcomes have been reported at random, a fifth of them true.
    [Fact]
    public void A_constant_rules_level_does_not_make_the_reported_outcomes_a_selection()
    {
        var loop = new FakeLoop(FakeLoop.Binary);
        var random = new Random(1);
        var now = DateTimeOffset.UnixEpoch.AddDays(30);
        List<StoredCase> cases = [.. Enumerable.Range(0, 3_000).Select(Draw)];
        var state = loop.State with { Rule = loop.State.Rule.Add(1) };

        var maturity = Maturity.Of(cases, loop.Cycle.Champion, new(), state, now);

        Assert.True(maturity.Before > now.AddDays(-2), $"{maturity.Before}");
        var prediction = new LoggedPrediction(
            "id",
            0,
            1,
            "",
            now.AddDays(-10),
            new() { Label = "false" }
        );
        Assert.Equal(
            1,
            maturity
                .Weigh(new(prediction, new GroundTruth("true", null), IsRepeated: false))
                .Weight,
            0.2
        );

        StoredCase Draw(int index)
        {
            var at = DateTimeOffset.UnixEpoch.AddDays(index / 100.0);
            GroundTruth? label =
                random.Next(2) == 0 ? new(random.Next(5) == 0 ? "true" : "false", null) : null;
            return new(
                new(at, label is null ? null : at.AddMinutes(1), label, new() { Label = "false" })
            )
            {
                Version = 1,
            };
        }
    }

    // A fifth of the outcomes is true.
    private static RuleComparison Compare(
        RetrainedTask task,
        Func<bool, PredictedValue> model,
        PredictedValue rule
    ) =>
        new RuleComparison().Add(
            task,
            [
                .. Enumerable
                    .Range(0, 1_000)
                    .Select(row =>
                        (
                            model(row % 5 == 0),
                            rule,
                            new GroundTruth(row % 5 == 0 ? "true" : "false", null),
                            1.0
                        )
                    ),
            ],
            discount: 1
        );
}
