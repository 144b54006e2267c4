using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Estimators;

public sealed class TagsTests : IDisposable
{
    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Theory]
    [InlineData("")]
    [InlineData("combiner: { hidden: [16] }\ntrainer: { epochs: 60 }")]
    [InlineData("model_type: trees")]
    public void Tag_lists_are_trained_on_and_served_as_written(string more)
    {
        var outcome = Train("{ name: liked, type: category }", "{ name: kinds, type: tags }", more);
        Assert.InRange(Test(outcome).Metrics["accuracy"], 0.8, 1);
        TrainingBench.CheckExport(outcome);
    }

    [Theory]
    [InlineData("")]
    [InlineData("model_type: trees")]
    public void A_tags_output_is_a_boolean_for_each_tag(string more)
    {
        var outcome = Train(
            "{ name: is, column: kinds, type: tags }",
            "{ name: length, type: number }, { name: loud, type: number }, { name: age, type: number }",
            more
        );
        var metrics = Test(outcome).Metrics;
        Assert.InRange(metrics["is_war_accuracy"], 0.99, 1);
        Assert.InRange(metrics["is_sci_fi_accuracy"], 0.99, 1);
        Assert.InRange(metrics["is_for_children_accuracy"], 0.99, 1);
        // No input predicts the town, so only its tags are missed.
        Assert.InRange(metrics["micro_precision"], 0.85, 1);
        Assert.InRange(metrics["micro_recall"], 0.6, 0.95);
        TrainingBench.CheckExport(outcome);
    }

    [Theory]
    [InlineData("")]
    [InlineData("model_type: trees")]
    public void Ordinal_classes_are_predicted_by_the_median_class(string more)
    {
        const string Inputs = "{ name: length, type: number }";
        var ordered = Train(
            "{ name: liked, type: ordinal, order: [little, so so, well, much] }",
            Inputs,
            more
        );
        var plain = Test(Train("{ name: liked, type: category }", Inputs, more));
        var test = Test(ordered);
        Assert.Equal(["little", "so so", "well", "much"], test.Labels);
        Assert.Equal(Off(test.ConfusionMatrix), test.Metrics["classes_off"], 9);
        // The same matrix in the order of the alphabet: little, much, so so, well.
        int[] places = [0, 3, 1, 2];
        Assert.True(
            test.Metrics["classes_off"]
                <= Off([
                    .. Enumerable
                        .Range(0, 4)
                        .Select(t =>
                            (IReadOnlyList<long>)
                                [
                                    .. Enumerable
                                        .Range(0, 4)
                                        .Select(p =>
                                            plain.ConfusionMatrix[Array.IndexOf(places, t)][
                                                Array.IndexOf(places, p)
                                            ]
                                        ),
                                ]
                        ),
                ])
        );
        TrainingBench.CheckExport(ordered);

        static double Off(IReadOnlyList<IReadOnlyList<long>> confusion) =>
            confusion
                .SelectMany((row, t) => row.Select((rows, p) => (double)rows * Math.Abs(t - p)))
                .Sum() / confusion.Sum(row => row.Sum());
    }

    private TrainingOutcome Train(string output, string inputs, string more) =>
        _bench.Train(
            Examples.Films(600, 200),
            $"""
            model: films
            dataset: memory
            input_features: [{inputs}]
            output_features: [{output}]
            {more}
            """,
            _observer
        );

    private static Evaluation Test(TrainingOutcome outcome) =>
        outcome.Evaluations.Single(evaluation => evaluation.Split == "test");
}
