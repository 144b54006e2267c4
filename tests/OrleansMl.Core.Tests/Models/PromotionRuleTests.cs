using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;

namespace OrleansMl.Core.Tests.Models;

public sealed class PromotionRuleTests
{
    private static readonly IReadOnlyList<Evaluation> Candidate =
    [
        Scores("test", ("accuracy", 0.91), ("loss", 0.3), ("nan", double.NaN)),
        Scores("validation", ("accuracy", 0.95), ("auc", 0.99)),
    ];

    private static readonly TrainingWarning[] Grouped =
    [
        new()
        {
            Code = TrainingWarningCodes.GroupLeakage,
            Column = "patient",
            Message = "related",
        },
    ];

    private static readonly PromotionChampion Champion = new(
        3,
        [Scores("test", ("accuracy", 0.90), ("loss", 0.25))]
    );

    [Theory]
    [InlineData("accuracy >= 0.9", true)]
    [InlineData("accuracy >= 0.92", false)]
    [InlineData("accuracy > 0.91", false)]
    [InlineData("accuracy >= 0.91", true)]
    [InlineData("accuracy < 0.92", true)]
    [InlineData("accuracy <= 0.9", false)]
    [InlineData("accuracy == 0.91", true)]
    [InlineData("accuracy != 0.91", false)]
    [InlineData("0.5 < accuracy", true)]
    [InlineData("accuracy >= 9.1e-1", true)]
    [InlineData("accuracy >= -1", true)]
    [InlineData("accuracy >= champion.accuracy", true)]
    [InlineData("accuracy >= champion.accuracy + 0.02", false)]
    [InlineData("accuracy - champion.accuracy > 0.005", true)]
    [InlineData("loss <= champion.loss", false)]
    [InlineData("loss * 2 <= 1 - accuracy / 2", false)]
    [InlineData("loss * 2 <= 1.1 - accuracy / 2", true)]
    [InlineData("accuracy >= 0.9 and accuracy >= champion.accuracy", true)]
    [InlineData("accuracy >= 0.99 or loss < 0.5", true)]
    [InlineData("accuracy >= 0.99 or loss < 0.1", false)]
    [InlineData("not accuracy < 0.9", true)]
    [InlineData("not (accuracy < 0.9 or loss > 0.2)", false)]
    // "and" has higher precedence than "or".
    [InlineData("accuracy > 0 or accuracy > 1 and accuracy > 1", true)]
    [InlineData("(accuracy > 0 or accuracy > 1) and accuracy > 1", false)]
    [InlineData("test.accuracy < validation.accuracy", true)]
    [InlineData("champion.test.accuracy == 0.90", true)]
    // Without a split: test, else validation.
    [InlineData("auc > 0.98", true)]
    public void A_rule_is_evaluated_on_its_metrics(string rule, bool holds) =>
        Assert.Equal(holds, PromotionRule.Parse(rule).Evaluate(Candidate, Champion).Holds);

    [Theory]
    [InlineData("accuracy >= 0.9", false)]
    [InlineData("test.accuracy >= 0.9", false)]
    [InlineData("validation.accuracy >= 0.9", false)]
    [InlineData("accuracy >= champion.accuracy", false)]
    [InlineData("accuracy >= 0.55", true)]
    public void Independent_scores_stand_in_for_those_of_a_flattering_split(string rule, bool holds)
    {
        var verdict = PromotionRule
            .Parse(rule)
            .Evaluate([.. Candidate, Scores("independent", ("accuracy", 0.6))], Champion, Grouped);

        Assert.Equal(holds, verdict.Holds);
        Assert.Contains("unseen values of 'patient'", verdict.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_flattered_champion_without_independent_scores_is_compared_like_with_like() =>
        Assert.True(
            PromotionRule
                .Parse("accuracy >= champion.accuracy")
                .Evaluate(
                    [.. Candidate, Scores("independent", ("accuracy", 0.6))],
                    Champion with
                    {
                        Warnings = Grouped,
                    },
                    Grouped
                )
                .Holds
        );

    [Fact]
    public void A_flattered_version_that_could_not_be_scored_again_fails_with_the_options()
    {
        var verdict = PromotionRule
            .Parse("accuracy >= 0.1")
            .Evaluate([.. Candidate, IndependentScores.Unknown], champion: null, Grouped);

        Assert.False(verdict.Holds);
        Assert.Contains("--group patient", verdict.Reason, StringComparison.Ordinal);
        Assert.Contains("trust_split", verdict.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_reason_lists_each_comparison_with_both_values()
    {
        var verdict = PromotionRule
            .Parse("accuracy >= 0.95 and loss <= champion.loss + 0.1")
            .Evaluate(Candidate, Champion);

        Assert.Equal(
            "'accuracy >= 0.95 and loss <= champion.loss + 0.1' does not hold: "
                + "test.accuracy 0.91 >= 0.95 is false; "
                + "test.loss 0.3 <= champion@3 test.loss 0.25 + 0.1 is true",
            verdict.Reason
        );
    }

    [Theory]
    [InlineData("accuracy >= champion.accuracy")]
    [InlineData("not accuracy < champion.accuracy")]
    [InlineData("accuracy > 0.9 and not (loss > champion.loss)")]
    public void Without_a_champion_comparisons_with_it_do_not_block_a_version(string rule)
    {
        var verdict = PromotionRule.Parse(rule).Evaluate(Candidate, null);

        Assert.True(verdict.Holds);
        Assert.Contains("no champion yet", verdict.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_first_version_must_still_meet_the_other_conditions() =>
        Assert.False(
            PromotionRule
                .Parse("accuracy >= 0.99 and accuracy >= champion.accuracy")
                .Evaluate(Candidate, null)
                .Holds
        );

    [Theory]
    [InlineData("f1 > 0", "no metric f1")]
    [InlineData("accuracy > 0 or f1 > 0", "no metric f1")]
    [InlineData("not f1 > 0", "no metric f1")]
    [InlineData("train.accuracy > 0", "no metric train.accuracy")]
    [InlineData("auc > champion.auc", "the champion, version 3, has no metric champion.auc")]
    [InlineData("nan < 1", "not a finite number")]
    public void An_unknown_metric_blocks_the_version(string rule, string reason)
    {
        var verdict = PromotionRule.Parse(rule).Evaluate(Candidate, Champion);

        Assert.False(verdict.Holds);
        Assert.Contains(reason, verdict.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rule_on_a_version_without_training_metrics_points_to_the_report() =>
        Assert.Contains(
            "write performance.roc_auc in the rule",
            PromotionRule.Parse("roc_auc >= 0.6").Evaluate([], null).Reason,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("", 1, "expected a metric or a number, got the end of the rule")]
    [InlineData("accuracy", 9, "expected a comparison")]
    [InlineData("accuracy >> 0.9", 11, "expected a metric or a number, got '>'")]
    [InlineData(
        "accuracy >= 0.9 accuracy",
        17,
        "expected 'and', 'or' or the end of the expression, got 'a'"
    )]
    [InlineData("(accuracy >= 0.9", 17, "expected ')' for the '(' at column 1")]
    [InlineData("accuracy >= 0.9)", 16, "got ')'")]
    [InlineData("accuracy >= 0.9 and", 20, "got the end of the rule")]
    [InlineData("accuracy >= 1.2.3", 13, "'1.2.3' is not a number")]
    [InlineData(
        "dev.accuracy >= 1",
        1,
        "expected a split (train, validation, test or cross_validation)"
    )]
    [InlineData("champion >= 1", 1, "is not a metric")]
    [InlineData("champion. >= 1", 1, "is not a metric")]
    [InlineData("and > 1", 1, "got 'and'")]
    [InlineData("accuracy = 1", 10, "expected a comparison")]
    public void An_error_has_its_column_and_says_what_was_expected(
        string rule,
        int column,
        string message
    )
    {
        Assert.False(PromotionRule.TryParse(rule, out _, out var error));
        Assert.Equal(column, error.Column);
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rule_nested_too_deep_or_too_long_is_rejected()
    {
        var deep = new string('(', 10_000 / 10) + "accuracy > 1";
        Assert.False(PromotionRule.TryParse(deep, out _, out var nested));
        Assert.Contains("can be nested at most", nested.Message, StringComparison.Ordinal);
        Assert.False(PromotionRule.TryParse(new string(' ', 3_000), out _, out var longer));
        Assert.Contains("at most 2000 characters", longer.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("warnings.target_leakage == 0", false)]
    [InlineData("warnings.overfitting == 0 and accuracy > 0", true)]
    [InlineData("warnings == 1", true)]
    [InlineData("warnings <= champion.warnings", false)]
    public void Rules_count_warnings_and_never_pass_an_unchecked_version(string text, bool holds)
    {
        var rule = PromotionRule.Parse(text);
        var champion = Champion with { Warnings = [] };
        TrainingWarning[] warnings =
        [
            new() { Code = TrainingWarningCodes.TargetLeakage, Message = "leak" },
        ];

        Assert.Equal(holds, rule.Evaluate(Candidate, champion, warnings).Holds);
        var notChecked = rule.Evaluate(Candidate, champion, warnings: null);
        Assert.False(notChecked.Holds);
        Assert.Contains("was not checked", notChecked.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void All_rules_must_pass_and_an_empty_list_promotes_nothing()
    {
        var rules = PromotionPolicy.Parse(["accuracy >= 0.9", "loss < 0.1"]);

        var decision = PromotionPolicy.Decide("champion", 3, rules, Candidate, Champion)!;

        Assert.False(decision.Promoted);
        Assert.Equal(3, decision.Previous);
        Assert.Contains("'accuracy >= 0.9' holds", decision.Reason, StringComparison.Ordinal);
        Assert.Contains("'loss < 0.1' does not hold", decision.Reason, StringComparison.Ordinal);
        Assert.True(
            PromotionPolicy.Decide("champion", 3, [rules[0]], Candidate, Champion)!.Promoted
        );
        Assert.Null(PromotionPolicy.Decide("champion", 3, [], Candidate, Champion));
        var error = Assert.Throws<InvalidInputException>(() =>
            PromotionPolicy.Parse(["accuracy > 0", "loss <"])
        );
        Assert.Contains("rule 2 ('loss <'), column 7", error.Message, StringComparison.Ordinal);
    }

    private static Evaluation Scores(string split, params (string Name, double Value)[] metrics) =>
        new()
        {
            Split = split,
            Examples = 10,
            Metrics = metrics.ToDictionary(metric => metric.Name, metric => metric.Value),
        };
}
