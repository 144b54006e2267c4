using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Models;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Tests.Training.Configuration;

namespace OrleansMl.Core.Tests.Reports;

public sealed class ReportRuleTests
{
    private const string Rule = "robustness.pgd_accuracy >= 0.5";

    [Fact]
    public void A_rejection_names_the_metric_its_value_and_how_it_was_measured()
    {
        var verdict = Evaluate(Rule, Report(0.31));

        Assert.False(verdict.Holds);
        Assert.Contains("robustness.pgd_accuracy 0.31 >= 0.5 is false", verdict.Reason);
        Assert.Contains("full report (PGD at 0.1)", verdict.Reason);
        Assert.True(Evaluate(Rule, Report(0.5)).Holds);
    }

    [Theory]
    [InlineData(Rule)]
    [InlineData("not robustness.pgd_accuracy < 0.5")]
    [InlineData("1 > 0 or robustness.pgd_accuracy >= 0.5")]
    public void A_missing_failed_or_not_held_out_report_never_passes(string rule)
    {
        Assert.False(Evaluate(rule).Holds);
        Assert.False(Evaluate(rule, Report(null) with { FailedSections = ["robustness"] }).Holds);
        Assert.False(Evaluate(rule, Report(0.9) with { IsHeldOut = false }).Holds);
    }

    [Fact]
    public void The_newest_report_that_has_the_metric_decides()
    {
        Assert.True(Evaluate(Rule, Report(null), Report(0.9)).Holds);
        Assert.False(Evaluate(Rule, Report(0.1), Report(0.9)).Holds);
    }

    [Fact]
    public void The_champions_metric_comes_from_its_own_report()
    {
        var rule = PromotionRule.Parse(
            "robustness.pgd_accuracy >= champion.robustness.pgd_accuracy"
        );
        var champion = new PromotionChampion(1, []) { Reports = [Report(0.7)] };

        Assert.False(rule.Evaluate([], champion, reports: [Report(0.6)]).Holds);
        Assert.True(rule.Evaluate([], champion, reports: [Report(0.8)]).Holds);
        Assert.False(
            rule.Evaluate([], champion with { Reports = [] }, reports: [Report(0.8)]).Holds
        );
    }

    [Fact]
    public void A_group_rule_requests_its_column_and_the_promotions_split()
    {
        var metric = new ReportedMetric("performance", "recall_gap_by_age_band", OfChampion: false);

        var request = ReportRequests.Adapt(
            "{ model: m, split: test, groups: [sex, dropped] }",
            "all",
            [metric.Group!],
            ["sex", "Age band"]
        );

        Assert.Contains("split: all", request);
        Assert.Contains("groups: [\"Age band\", sex]", request);
        Assert.True(metric.IsWorthComputing([Report(0.5)], full: false));
        Assert.False(metric.IsWorthComputing([], full: true));
    }

    [Theory]
    [InlineData("accuracy_gap_by_sex", true)]
    [InlineData("recall_gap_by_sex", false)]
    public void A_group_rule_says_that_small_groups_were_left_out(string metric, bool holds)
    {
        var report = Report(null) with
        {
            Metrics = new Dictionary<string, IReadOnlyDictionary<string, double>>
            {
                ["performance"] = new Dictionary<string, double>
                {
                    ["accuracy_gap_by_sex"] = 0.01,
                    ["small_groups_by_sex"] = 1,
                },
            },
            Dataset = new("hold", 1),
            Split = "test",
            Rows = 9,
        };

        var verdict = Evaluate($"performance.{metric} <= 0.05", report);

        Assert.Equal(holds, verdict.Holds);
        Assert.Contains("1 group of 'sex' had fewer than 20 rows and was left out", verdict.Reason);
        Assert.Matches("only 9 test rows of hold@1.*'split: all'", verdict.Reason);
    }

    [Fact]
    public void A_rule_can_name_a_group_with_non_ascii_letters()
    {
        var report = Report(null) with
        {
            Metrics = new Dictionary<string, IReadOnlyDictionary<string, double>>
            {
                ["performance"] = new Dictionary<string, double>
                {
                    ["recall_gap_by_région"] = 0.01,
                },
            },
        };

        Assert.True(Evaluate("performance.recall_gap_by_région <= 0.05", report).Holds);
    }

    [Fact]
    public void The_reference_lists_every_key_of_a_report_task() =>
        RepositoryFiles.AssertKeys("report.md", typeof(ReportDocument));

    private static PromotionVerdict Evaluate(string rule, params ReportSummary[] reports) =>
        PromotionRule.Parse(rule).Evaluate([], champion: null, reports: reports);

    private static ReportSummary Report(double? accuracy) =>
        new()
        {
            Model = new ModelVersionId("m", 2),
            IsFull = true,
            Artifact = default(ArtifactId),
            Request = "{}",
            Metrics = new Dictionary<string, IReadOnlyDictionary<string, double>>
            {
                ["robustness"] = accuracy is { } value
                    ? new Dictionary<string, double> { ["pgd_accuracy"] = value }
                    : [],
            },
            Titles = new Dictionary<string, string> { ["robustness.pgd_accuracy"] = "PGD at 0.1" },
        };
}
