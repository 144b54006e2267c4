using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Tests.Training.Metrics;

public sealed class ThresholdTests
{
    /// <summary>Rows of 'Bad' and 'Good' at each probability of 'Bad'. Precision from the top: 0.8, 0.7, 0.5, 0.2.</summary>
    private static readonly (float Probability, int Bad, int Good)[] Levels =
    [
        (0.9f, 8, 2),
        (0.7f, 6, 4),
        (0.3f, 4, 12),
        (0.1f, 2, 62),
    ];

    [Theory]
    [InlineData("f1", 0.5f, 0.7)]
    [InlineData("{ recall: 0.9 }", 0.2f, 0.9)]
    [InlineData("{ precision: 0.75 }", 0.8f, 0.4)]
    [InlineData("{ false_negative_cost: 5 }", 0.2f, 0.9)]
    [InlineData("{ false_positive_cost: 2, false_negative_cost: 1 }", 0.8f, 0.4)]
    public void A_threshold_is_tuned_between_two_scores_and_changes_the_reported_recall(
        string goal,
        float expected,
        double recall
    )
    {
        var (threshold, metrics) = Tune(goal);

        Assert.Equal(
            (expected, "Bad", null),
            (threshold.Value, threshold.PositiveClass, threshold.Warning)
        );
        Assert.Equal(recall, metrics.Compute()["recall"], 9);
    }

    [Theory]
    [InlineData("{ precision: 0.95 }", "No threshold of 'risk' reaches precision ≥ 0.95")]
    [InlineData("{ recall: 1 }", "predicts the same class for all 100 validation rows")]
    [InlineData("{ false_positive_cost: 100 }", "predicts the same class")]
    public void A_goal_that_cannot_be_met_usefully_gives_a_warning(string goal, string warning) =>
        Assert.Contains(warning, Tune(goal).Threshold.Warning, StringComparison.Ordinal);

    [Theory]
    [InlineData("{ name: risk, type: category, threshold: 1.5 }", "expected a probability above 0")]
    [InlineData(
        "{ name: risk, type: category, threshold: { recall: 0.9, precision: 0.9 } }",
        "exactly one way"
    )]
    [InlineData("{ name: risk, type: category, positive_class: bad }", "did you mean 'Bad'")]
    [InlineData("{ name: size, type: category, threshold: 0.2 }", "'size' has 3")]
    [InlineData("{ name: size, type: category }", "use 'macro_f1'")]
    public void A_threshold_or_metric_that_does_not_fit_the_output_is_rejected(
        string output,
        string message
    ) =>
        Assert.Contains(
            message,
            Assert.Throws<InvalidInputException>(() => Plan(output)).Message,
            StringComparison.Ordinal
        );

    private static (DecisionThreshold Threshold, ModelMetrics Metrics) Tune(string goal)
    {
        var model = Plan($"{{ name: risk, type: category, threshold: {goal} }}");
        var metrics = new ModelMetrics(model.Heads);
        foreach (var (probability, bad, good) in Levels)
        {
            for (var row = 0; row < bad + good; row++)
                metrics.Category(0).Add([probability, 1 - probability], [row < bad ? 0 : 1]);
        }
        return (
            ThresholdTuning.Tune(model, metrics, "validation rows").Heads[0].Threshold!,
            metrics
        );
    }

    private static ModelPlan Plan(string output) =>
        TrainingPlanner
            .Plan(
                $$"""
                model: credit
                dataset: loans
                input_features: [{ name: region, type: category }]
                output_features: [{{output}}]
                cross_validation: 5
                promotion: { when: ["f1 > 0.5 and pr_auc > 0.5"] }
                """,
                Manifests.Of(
                    "loans",
                    Manifests.Values("region", ColumnKind.Text, ("north", 500), ("south", 500)),
                    Manifests.Values("size", ColumnKind.Text, ("s", 500), ("m", 300), ("l", 200)),
                    Manifests.Values("risk", ColumnKind.Text, ("Good", 800), ("Bad", 200))
                )
            )
            .Model;
}
