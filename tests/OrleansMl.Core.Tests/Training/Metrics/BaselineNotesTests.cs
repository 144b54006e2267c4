using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.OwnLosses;

namespace OrleansMl.Core.Tests.Training.Metrics;

public sealed class BaselineNotesTests
{
    private static readonly double[] Settled = [1, 0.5, 0.499, 0.4999, 0.5];

    [Fact]
    public void A_model_that_beats_its_baseline_gets_no_note() =>
        Assert.Empty(Notes(Data(500, 500), Settled, 0.9, beatsTest: true, beatsTrain: true));

    [Fact]
    public void A_loss_that_was_still_falling_is_named_before_anything_else() =>
        Assert.Contains(
            "after 10 steps while the loss was still decreasing",
            Assert.Single(Notes(Data(500, 500), [1, 0.9, 0.8, 0.7], 0.5)),
            StringComparison.Ordinal
        );

    [Fact]
    public void Numbers_that_were_read_as_text_are_named_with_the_option_that_fixes_it() =>
        Assert.Contains(
            "--column price=number",
            Assert.Single(Notes(Data(500, 500, word: "about 4"), Settled, 0.5)),
            StringComparison.Ordinal
        );

    [Fact]
    public void A_score_within_the_sampling_noise_of_few_rows_is_flagged() =>
        Assert.Contains(
            "too few for the difference to be statistically significant",
            Assert.Single(Notes(Data(500, 500), Settled, 0.9, beatsTrain: true)),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData(FeatureType.TokenClassification, "entity_f1", 0, 0, true)]
    [InlineData(FeatureType.TokenClassification, "entity_f1", 0.4, 0, false)]
    [InlineData(FeatureType.Loss, "loss", 2.5, 2, true)]
    [InlineData(FeatureType.Loss, "loss", 1.5, 2, false)]
    public void An_objective_is_compared_with_the_model_before_training(
        FeatureType type,
        string metric,
        double score,
        double before,
        bool hasNote
    )
    {
        var data = Data(500, 500);
        var model = Plan(data);
        var head = model.Heads[0] with { Type = type, Objective = new OwnLoss("loss") };
        var test = new Evaluation
        {
            Split = "test",
            Examples = 200,
            Metrics = new Dictionary<string, double> { [metric] = score },
            Baseline = new Dictionary<string, double> { [metric] = before },
        };

        var notes = BaselineNotes.Of(model with { Heads = [head] }, data, [test], [], steps: 10);

        Assert.Equal(
            hasNote,
            notes.Any(note => note.Contains("no better than before", StringComparison.Ordinal))
        );
    }

    private static ModelPlan Plan(DatasetManifest data) =>
        TrainingPlanner
            .Plan(
                """
                model: churn
                dataset: customers
                input_features: all
                output_features: [{ name: next, type: category }]
                """,
                data
            )
            .Model;

    private static DatasetManifest Data(int stays, int goes, string? word = null) =>
        Manifests.Of(
            "customers",
            Manifests.Values(
                "price",
                ColumnKind.Text,
                word is null
                    ? [("low", 500), ("middle", 400), ("high", 100)]
                    : [("1", 500), ("2", 400), ("3", 90), (word, 10)]
            ),
            Manifests.Values("next", ColumnKind.Text, ("stays", stays), ("goes", goes))
        );

    private static IReadOnlyList<string> Notes(
        DatasetManifest data,
        double[] losses,
        double accuracy,
        bool beatsTest = false,
        bool beatsTrain = false
    )
    {
        return BaselineNotes.Of(
            Plan(data),
            data,
            [Evaluation("train", beatsTrain), Evaluation("test", beatsTest)],
            losses,
            steps: 10
        );

        Evaluation Evaluation(string split, bool beats) =>
            new()
            {
                Split = split,
                Examples = 200,
                Metrics = new Dictionary<string, double> { ["accuracy"] = accuracy },
                Baseline = new Dictionary<string, double> { ["accuracy"] = 0.5 },
                BeatsBaseline = new Dictionary<string, bool> { ["next"] = beats },
            };
    }
}
