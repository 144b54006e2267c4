using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Retraining.Core.Reporting;

namespace OrleansMl.Retraining.Tests;

public sealed class ReportVerdictTests
{
    private static readonly BaselineScore Beaten = new()
    {
        Rows = 1_000,
        Loss = 2,
        ServedLoss = 1,
        IsDifferenceClear = true,
    };

    private static readonly RetrainingReport Month = new()
    {
        Model = "fares",
        Since = default,
        Until = default,
        Verdict = "",
        Metric = "rmse",
        Predictions = 1_000,
        Scored = 1_000,
        Constant = Beaten,
    };

    [Fact]
    public void The_rule_and_the_costs_decide_before_a_constant_and_the_loss() =>
        Assert.Equal(
            "The served predictions were worse than the rule: on 1,000 outcomes, their cost per row of 3 is 50.0% above its 2.",
            ReportVerdict.Of(Month with { Rule = Beaten with { Cost = 2, ServedCost = 3 } })
        );

    [Fact]
    public void A_lead_is_not_claimed_without_evidence()
    {
        Assert.Contains(
            "did not clearly differ",
            ReportVerdict.Of(Month with { Constant = Beaten with { IsDifferenceClear = false } })
        );
        Assert.Contains("cannot be judged", ReportVerdict.Of(Month with { Scored = 49 }));
        Assert.Contains(
            "those of the rule",
            ReportVerdict.Of(Month with { Rule = Beaten with { Loss = 1 } })
        );
    }

    [Fact]
    public void Waiting_outcomes_and_a_better_baseline_qualify_a_lead()
    {
        var verdict = ReportVerdict.Of(
            Month with
            {
                Predictions = 1_500,
                OpenPredictions = 500,
                FirstVersion = Beaten with { Loss = 0.5 },
            }
        );

        Assert.StartsWith("So far, the served predictions were better than a constant", verdict);
        Assert.EndsWith(
            "but the first version was better; 500 of 1,500 predictions still await an outcome or a cycle.",
            verdict
        );
    }
}
