using System.Text.Json;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Core.Tests.Training.Evaluators;

public sealed class TaskEvaluatorTests
{
    public static TheoryData<string> Tasks =>
        ["classification", "regression", .. TaskRegistry.All.Select(task => task.Key)];

    [Theory]
    [MemberData(nameof(Tasks))]
    public void Statistics_merged_from_any_split_of_the_units_equal_those_of_one_pass(string task)
    {
        for (var seed = 0; seed < 40; seed++)
        {
            var random = new Random(seed);
            var scores = Sample(task, random.Next(20, 200), noise: 1, random);
            var evaluator = scores.Evaluator;
            var parts = Enumerable
                .Range(0, random.Next(1, 30))
                .Select(_ => new MetricSums())
                .ToList();
            foreach (var unit in scores.Units().OrderBy(_ => random.Next()))
                evaluator.Add(
                    parts[random.Next(parts.Count)],
                    [.. unit.Select(row => scores.Rows[row])]
                );

            var merged = new MetricSums();
            foreach (var part in parts)
                merged.Add(JsonSerializer.Deserialize<MetricSums>(JsonSerializer.Serialize(part))!);

            Assert.Equal(scores.Rows.Count, merged.Rows);
            Assert.Contains(evaluator.Primary.Name, scores.Compute().Keys);
            Assert.Equal(scores.Compute().Keys, evaluator.Compute(merged).Keys);
            foreach (var name in scores.Compute().Keys)
            {
                var expected = evaluator.Estimate(scores.Sums, name)!.Value;
                var actual = evaluator.Estimate(merged, name)!.Value;
                Assert.Equal(expected.Value, actual.Value, 1e-10);
                Assert.Equal(expected.Variance ?? -1, actual.Variance ?? -1, 1e-10);
                Assert.Equal(expected.Units, actual.Units);
            }
        }
    }

    [Theory]
    [MemberData(nameof(Tasks))]
    public void The_noise_of_the_primary_metric_is_that_of_leaving_out_each_unit(string task)
    {
        var scores = Sample(task, 400, noise: 1, new Random(1));
        var metric = scores.Evaluator.Primary;
        var without = scores
            .Units()
            .Select(unit =>
                new UnitScores(
                    scores.Evaluator,
                    scores.Rows.Where((_, row) => !unit.Contains(row))
                ).Compute()[metric.Name]
            )
            .ToList();
        var jackknife = Deviations(without) * (without.Count - 1) / without.Count;

        var losses = scores.Losses(metric).Where(double.IsFinite).ToList();

        Assert.Equal(1, Deviations(losses) / losses.Count / (losses.Count - 1) / jackknife, 0.05);
        if (scores.Evaluator.Estimate(scores.Sums, metric.Name)!.Value.Variance is { } streamed)
            Assert.Equal(1, streamed / jackknife, 0.05);

        static double Deviations(List<double> values) =>
            values.Sum(value => Math.Pow(value - values.Average(), 2));
    }

    [Theory]
    [MemberData(nameof(Tasks))]
    public void A_comparison_finds_the_better_version_and_rarely_separates_equal_ones(string task)
    {
        var random = new Random(2);

        Assert.True(Compare(0.5, 3).IsBetter);
        Assert.True(Compare(3, 0.5).IsWorse);
        Assert.InRange(Enumerable.Range(0, 200).Count(_ => Compare(1, 1).PValue < 0.05), 2, 20);

        SliceScore Compare(double noise, double otherNoise)
        {
            var own = Sample(task, 200, noise, random);
            var other = Sample(task, 200, otherNoise, random);
            var slice = new SliceComparisonAccumulator("all");
            foreach (var (first, second) in own.Rows.Zip(other.Rows))
                slice.Add(new(own.Evaluator, first), new(other.Evaluator, second));
            return slice.ToScore();
        }
    }

    [Fact]
    public void A_histogram_is_bounded_and_gives_ROC_AUC_within_a_thousandth()
    {
        var scores = Sample("anomaly", 20_000, noise: 1, new Random(3));

        var histogram = scores.Sums.ToHistogram();

        Assert.InRange(histogram.Scores.Count, 100, 1_001);
        Assert.Equal(
            scores.Compute()["roc_auc"],
            scores.Evaluator.Compute(histogram)["roc_auc"],
            1e-3
        );
    }

    [Fact]
    public void A_constant_target_has_no_R2_although_its_sum_is_rounded()
    {
        var evaluator = EvaluatorOf("regression");
        var row = evaluator.Score(new() { Number = 1 }, new(null, 0.1))!.Value;

        Assert.Equal(
            ["mae", "rmse"],
            new UnitScores(evaluator, Enumerable.Repeat(row, 1_000)).Compute().Keys
        );
    }

    [Theory]
    [InlineData("text", "entities", "BYTES", "token_classification")]
    [InlineData("image", "mask", "BYTES", "semantic_segmentation")]
    [InlineData("text", "next_token_logits", "FP32", "causal_lm")]
    [InlineData("query,passage", "scores", "FP32", "reranking")]
    [InlineData("text", "label", "INT64", "classification")]
    [InlineData("text", "scores", "FP32", "regression")]
    public void An_imported_version_gets_its_task_from_its_signature(
        string inputs,
        string output,
        string datatype,
        string task
    )
    {
        var signature = new ModelSignature
        {
            Inputs =
            [
                .. inputs
                    .Split(',')
                    .Select(name => Tensor(name, "BYTES") with { Preprocessed = true }),
            ],
            Outputs = [Tensor(output, datatype)],
        };

        Assert.Equal(task, TaskRegistry.Of(signature).Key);
    }

    private static TensorSignature Tensor(string name, string datatype) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [-1],
        };

    private static TaskEvaluator EvaluatorOf(string task) =>
        TaskEvaluator.Of(
            new()
            {
                Inputs = [],
                Outputs = [Tensor("y", "FP32")],
                ClassLabels = ["0", "1"],
                Task = task,
                Objective = task,
            }
        );

    /// <summary>Scores noisy predictions of the same true values. The five rows of a series share much of their error.</summary>
    private static UnitScores Sample(string task, int rows, double noise, Random random)
    {
        var scores = new UnitScores(EvaluatorOf(task));
        var shared = 0.0;
        for (var row = 0; row < rows; row++)
        {
            if (row % 5 == 0)
                shared = random.NextDouble();
            var truth = row % 3 == 0 ? 1 : 0;
            var error = noise * ((2 * random.NextDouble()) - 1);
            var loss = Math.Abs(error);
            var p = 1 / (1 + Math.Exp(0.5 - truth - error));
            var unit = $"{row / 5}";
            var pixels = 10.0 + (row % 7);
            scores.Add(
                task switch
                {
                    "loss" or "causal_lm" => new([loss * pixels, pixels]),
                    "text_embedding" => new([loss, 1, 1 / (1 + loss), 1 / (2 + loss)], unit),
                    "semantic_segmentation" => new([
                        loss,
                        30,
                        pixels / (1 + loss),
                        (30 - pixels) / (1 + (loss / 2)),
                        2 * pixels,
                        60 - (2 * pixels),
                    ]),
                    "token_classification" => Score(
                        new() { Spans = Spans((row % 3) + (int)Math.Round(error)) },
                        new(Spans(row % 3), null)
                    ),
                    "classification" => Score(
                        new()
                        {
                            Label = p > 0.5 ? "1" : "0",
                            Confidence = Math.Max(p, 1 - p),
                            Probabilities = new Dictionary<string, double>
                            {
                                ["0"] = 1 - p,
                                ["1"] = p,
                            },
                        },
                        new(null, truth)
                    ),
                    "recommendation" => Score(
                        new()
                        {
                            Items = [.. Enumerable.Range(0, 10).Select(item => $"{item}")],
                            Unit = unit,
                            Time = row % 5 / 2,
                        },
                        new(null, (int)(8 * loss))
                    ),
                    "forecast" => Score(
                        new()
                        {
                            Number = truth + error + (5 * noise * shared),
                            Scale = 2,
                            Step = (row % 5) + 1,
                            Lower = error,
                            Upper = 2,
                            Unit = unit,
                        },
                        new(null, truth)
                    ),
                    _ => Score(
                        new()
                        {
                            Number = p,
                            Flag = p > 0.5,
                            Unit = unit,
                        },
                        new(null, truth)
                    ),
                }
            );
        }

        return scores;

        ScoredRow Score(PredictedValue prediction, GroundTruth actual) =>
            scores.Evaluator.Score(prediction, actual)!.Value;

        static string Spans(int count) =>
            SpanText.Write(
                Enumerable
                    .Range(0, Math.Max(0, count))
                    .Select(start => new TextSpan(start, start + 1, "PER"))
            );
    }
}
