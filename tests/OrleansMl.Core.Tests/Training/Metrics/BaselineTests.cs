using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Tests.Training.Metrics;

public sealed class BaselineTests
{
    private static HeadPlan Head(FeatureType type, params string[] classes) =>
        new()
        {
            Name = "target",
            Column = "target",
            Type = type,
            Layers = [],
            Loss = LossKind.CrossEntropy,
            Classes = classes,
        };

    [Fact]
    public void A_category_is_compared_with_the_most_frequent_class_and_the_class_frequencies_of_the_training_rows()
    {
        var metrics = new ModelMetrics(
            [Head(FeatureType.Category, "a", "b", "c")],
            [OutputBaseline.OfClasses([2, 6, 2])]
        );
        metrics.Category(0).Add([1, 0, 0, 0, 1, 0, 0, 1, 0, 0, 0, 1], [0, 1, 1, 2]);

        var evaluation = metrics.ToEvaluation("test");

        Assert.Equal(1, evaluation.Metrics["accuracy"]);
        Assert.Equal(0.5, evaluation.Baseline["accuracy"]);
        Assert.Equal(0.5, evaluation.Baseline["roc_auc"]);
        Assert.Equal(
            -(Math.Log(0.6) + Math.Log(0.2)) / 2,
            evaluation.Baseline["log_loss"],
            precision: 12
        );
        Assert.Equal(evaluation.Metrics.Keys.Order(), evaluation.Baseline.Keys.Order());
        // Two more correct rows than the baseline are not significant with four rows.
        Assert.False(evaluation.BeatsBaseline["target"]);
    }

    [Fact]
    public void A_number_is_compared_with_the_mean_of_the_training_rows()
    {
        var metrics = new ModelMetrics([Head(FeatureType.Number)], [OutputBaseline.OfMean(10)]);
        metrics.Number(0).Add([1, 5, 19, 14], [2, 6, 18, 14]);

        var evaluation = metrics.ToEvaluation("test");

        Assert.Equal(6, evaluation.Baseline["mae"]);
        Assert.Equal(Math.Sqrt((64 + 16 + 64 + 16) / 4.0), evaluation.Baseline["rmse"]);
        Assert.Equal(0, evaluation.Baseline["r2"]);
        Assert.True(evaluation.BeatsBaseline["target"]);
    }

    [Theory]
    [InlineData(60, 40, 50, 50, false)]
    [InlineData(90, 10, 10, 90, true)]
    public void Whether_a_model_beats_its_baseline_depends_on_the_rows_on_which_they_differ(
        int rightFalse,
        int wrongFalse,
        int wrongTrue,
        int rightTrue,
        bool beats
    )
    {
        var metrics = new ModelMetrics(
            [Head(FeatureType.Binary)],
            [OutputBaseline.OfClasses([100, 90])]
        );
        Add(false, 0.1f, rightFalse);
        Add(false, 0.9f, wrongFalse);
        Add(true, 0.1f, wrongTrue);
        Add(true, 0.9f, rightTrue);

        Assert.Equal(beats, metrics.ToEvaluation("test").BeatsBaseline["target"]);

        void Add(bool truth, float probability, int rows) =>
            metrics
                .Binary(0)
                .Add(
                    [.. Enumerable.Repeat(probability, rows)],
                    [.. Enumerable.Repeat(truth, rows)]
                );
    }
}
