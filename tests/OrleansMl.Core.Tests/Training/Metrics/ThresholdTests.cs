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
    [InlineData("", 1.0 / 13)]
    [InlineData(", loss: { class_weights: balanced }", 4.0 / 16)]
    public void With_a_few_positives_the_threshold_of_costs_stays_near_the_theoretical_one(
        string loss,
        double expected
    )
    {
        var model = Plan(
            $"{{ name: risk, type: category, threshold: {{ false_negative_cost: 12 }}{loss} }}"
        );
        foreach (var seed in Enumerable.Range(0, 20))
        {
            var metrics = Draw(model, rows: 250, seed, distortion: 12 * expected / (1 - expected));

            Assert.InRange(ThresholdOf(model, metrics), 0.65 * expected, 1.5 * expected);
        }
    }

    [Fact]
    public void Many_rows_move_the_threshold_of_costs_as_far_as_the_probabilities_are_off()
    {
        var model = Plan("{ name: risk, type: category, threshold: { false_negative_cost: 12 } }");

        Assert.Equal(
            0.25,
            ThresholdOf(model, Draw(model, rows: 30_000, seed: 1, distortion: 4)),
            0.03
        );
    }

    [Theory]
    [InlineData("{ false_negative_cost: 12 }", 0, 0.07, 0.08)]
    [InlineData("{ false_negative_cost: 12 }", 40, 0.06, 0.1)]
    [InlineData("f1", 0, 0.69, 0.71)]
    [InlineData("f1", 100, 0.6, 0.71)]
    [InlineData("f1", 30_000, 0.05, 0.2)]
    public void An_update_keeps_an_earlier_threshold_only_while_nothing_shows_a_better_one(
        string goal,
        int rows,
        double low,
        double high
    )
    {
        var model = Plan($"{{ name: risk, type: category, threshold: {goal} }}");
        var start = Plan("{ name: risk, type: category, threshold: 0.7 }");

        Assert.InRange(
            ThresholdOf(model, Draw(model, rows, seed: 1, distortion: 1), start),
            low,
            high
        );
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

    private static double ThresholdOf(
        ModelPlan model,
        ModelMetrics metrics,
        ModelPlan? start = null
    ) => ThresholdTuning.Tune(model, metrics, "validation rows", start).Heads[0].Threshold!.Value;

    /// <summary>Draws rows of which about 4% are 'Bad'. The predicted odds are the true ones times <paramref name="distortion"/>.</summary>
    private static ModelMetrics Draw(ModelPlan model, int rows, int seed, double distortion)
    {
        var random = new Random(seed);
        var metrics = new ModelMetrics(model.Heads);
        for (var row = 0; row < rows; row++)
        {
            var odds = Math.Exp((3 * random.NextDouble()) - 5);
            var predicted = (float)(distortion * odds / (1 + (distortion * odds)));
            metrics
                .Category(0)
                .Add([predicted, 1 - predicted], [random.NextDouble() < odds / (1 + odds) ? 0 : 1]);
        }
        return metrics;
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
