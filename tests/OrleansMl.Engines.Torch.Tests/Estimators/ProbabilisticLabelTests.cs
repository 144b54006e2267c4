using OrleansMl.Contracts;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Estimators;

public sealed class ProbabilisticLabelTests : IDisposable
{
    private const string Trees =
        "model_type: trees\ntrees: { num_iterations: 100, learning_rate: 0.2 }";
    private const string Linear = "trainer: { optimizer: { type: newton } }";
    private const string Network =
        "trainer: { epochs: 20, batch_size: 100, optimizer: { type: adam, learning_rate: 0.05 } }";

    private static readonly double[][] ThreeClasses =
    [
        [0.6, 0.3, 0.1],
        [0.2, 0.5, 0.3],
        [0.1, 0.2, 0.7],
    ];
    private static readonly double[][] TwoClasses =
    [
        [0.7, 0.3],
        [0.4, 0.6],
        [0.1, 0.9],
    ];

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Theory, MemberData(nameof(Models))]
    public void A_model_learns_the_probabilities_and_is_tested_on_human_labels_only(
        string model,
        string type,
        int classes
    )
    {
        var labels = classes == 2 ? TwoClasses : ThreeClasses;
        var outcome = Train(Data(labels, humanTestRows: 30), type, model);

        // The human labels are the most probable classes, so hard labels would drive this loss towards 0.
        var test = outcome.Evaluations[^1];
        Assert.Equal(("test", 30), (test.Split, test.Examples));
        Assert.Equal(labels.Average(row => -Math.Log(row.Max())), test.Metrics["log_loss"], 0.02);
        Assert.Equal(["kind"], outcome.Signature!.Inputs.Select(input => input.Name));
        Assert.Contains(outcome.Notes, note =>
            note.Contains("only the 30 test rows that people labeled")
        );
        TrainingBench.CheckExport(outcome);
    }

    public static MatrixTheoryData<string, string, int> Models =>
        new([Trees, Linear, Network], ["category"], [2, 3]);

    [Theory]
    [InlineData(Trees)]
    [InlineData(Linear)]
    [InlineData(Network)]
    public void A_binary_output_and_class_weights_apply_to_the_probabilities(string model)
    {
        var outcome = Train(
            Data(TwoClasses, 30),
            "binary, loss: { class_weights: { 'true': 2 } }",
            model
        );

        var expected = TwoClasses.Average(p =>
            -Math.Log((p[0] > p[1] ? p[0] : 2 * p[1]) / (p[0] + (2 * p[1])))
        );
        Assert.Equal(expected, outcome.Evaluations[^1].Metrics["log_loss"], 0.02);
    }

    [Fact]
    public void Without_human_test_labels_the_run_says_what_its_metrics_measure()
    {
        var outcome = Train(
            Data(ThreeClasses, humanTestRows: 3),
            "category",
            Trees + "\ncross_validation: { folds: 2 }"
        );

        Assert.Equal(90, outcome.Evaluations[^1].Examples);
        Assert.Contains(outcome.Notes, note =>
            note.Contains("agreement with the labeling functions")
        );
    }

    [Fact]
    public void A_probability_column_is_rejected_as_an_input()
    {
        var error = Assert.Throws<InvalidInputException>(() =>
            Train(
                Data(TwoClasses, 30),
                "category",
                Linear,
                "[{ name: y_probability_1, type: number }]"
            )
        );
        Assert.Contains(
            "'y_probability_1' was generated together with the label 'y'",
            error.Message
        );
    }

    private TrainingOutcome Train(
        MemoryDataset data,
        string type,
        string model,
        string inputs = "all"
    ) =>
        _bench.Train(
            data,
            $"model: m\ndataset: memory\ninput_features: {inputs}\noutput_features: [{{ name: y, type: {type} }}]\n{model}",
            _observer
        );

    private static MemoryDataset Data(double[][] labels, int humanTestRows)
    {
        var data = new MemoryDataset(900, 0, 90)
            .Text("kind", row => $"kind {row % 3}")
            .Integer("y", row => Array.IndexOf(labels[row % 3], labels[row % 3].Max()))
            .Text("y_source", row => row >= 990 - humanTestRows ? "human" : "functions");
        foreach (var k in Enumerable.Range(0, labels[0].Length))
            data.Number($"y_probability_{k}", row => labels[row % 3][k]);
        return data;
    }
}
