using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Search;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Forms;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Core.Tests.Search;

public sealed class TextInputsTests
{
    private static readonly EncoderFile Encoder = new(
        new PinnedEncoder
        {
            Reference = "language@1",
            Version = new ModelVersionId("language", 1),
            Onnx = ArtifactId.Parse(new string('a', 64)),
            Signature = new ModelSignature
            {
                Inputs =
                [
                    new TensorSignature
                    {
                        Name = "text",
                        Datatype = "BYTES",
                        Shape = [-1, 1],
                        Preprocessed = true,
                        Kind = ColumnKind.Text,
                    },
                ],
                Outputs =
                [
                    new TensorSignature
                    {
                        Name = "embedding",
                        Datatype = "FP32",
                        Shape = [-1, 8],
                    },
                ],
            },
        },
        ""
    );

    [Theory]
    [InlineData("long", false, "text: vocabulary")]
    [InlineData("repeated", false, "text: vocabulary")]
    [InlineData("mostly long", false, "text: vocabulary")]
    [InlineData("long", true, "text: language@1, text_ngrams: vocabulary")]
    [InlineData("codes", false, "text: CategoryTransform")]
    public void The_template_the_form_and_the_first_trial_have_the_same_inputs(
        string texts,
        bool hasEncoder,
        string expected
    )
    {
        var dataset = Table(texts);
        EncoderFile[] encoders = hasEncoder ? [Encoder] : [];
        var form = new TrainingForm
        {
            Dataset = dataset,
            Target = "spam",
            Encoders = encoders,
        };

        string[] configurations =
        [
            TrainingTemplate.Write(dataset, ["spam"], encoders),
            (form with { Type = form.SuggestType() }).ToYaml(),
            SearchForm.WriteFirstTrial(
                (form with { Type = FormModelType.AutoMl }).ToYaml(),
                dataset,
                encoders
            ),
        ];

        Assert.All(configurations, yaml =>
            Assert.Equal(expected, InputsOf(yaml, dataset, encoders))
        );
    }

    [Fact]
    public void A_search_tunes_ngrams_the_encoder_and_both_before_other_families()
    {
        var dataset = Table("long");
        var spaces = DefaultSpaces.Of(
            new SearchDocument { Targets = ["spam"], EncoderFiles = [Encoder] },
            dataset,
            "m"
        );
        var plan = new SearchPlan(spaces, ["log_loss"], SearchMethod.Tpe, seed: 1, parallel: 1);
        List<Contracts.Search.SearchTrial> trials = [];

        while (trials.Count < 9)
            trials.Add(plan.Next(trials)!);

        Assert.Equal(
            ["text: language@1, text_ngrams: vocabulary", "text: vocabulary", "text: language@1"],
            trials
                .Select(trial =>
                    InputsOf(
                        spaces.Single(space => space.Name == trial.Space).Space.Write(trial.Values),
                        dataset,
                        [Encoder]
                    )
                )
                .Distinct()
        );
        Assert.All(trials, trial =>
            Assert.StartsWith("linear", trial.Space, StringComparison.Ordinal)
        );
    }

    private static string InputsOf(string yaml, DatasetManifest dataset, EncoderFile[] encoders) =>
        string.Join(
            ", ",
            TrainingPlanner
                .Plan(TrainingConfigParser.Parse(yaml) with { Encoders = encoders }, dataset)
                .Model.Inputs.Select(input =>
                    $"{input.Name}: {(input.Transform is TextTransform { HasVocabulary: true } ? "vocabulary" : input.FindEncoder()?.Version ?? input.Transform.GetType().Name)}"
                )
        );

    /// <summary>Returns a table of 1,000 rows whose statistics list only some of its texts.</summary>
    private static DatasetManifest Table(string texts)
    {
        (string, long)[] listed = texts switch
        {
            "long" => [],
            "mostly long" => [("none", 40)],
            "repeated" =>
            [
                .. Enumerable
                    .Range(0, 100)
                    .Select(i => (i % 5 == 0 ? $"I will call you at {i}" : $"ok{i}", 3L)),
            ],
            _ => [.. Enumerable.Range(0, 100).Select(i => ($"code{i}", 3L))],
        };
        var (column, statistics) = Manifests.Values("text", ColumnKind.Text, listed);
        return Manifests.Of(
            "messages",
            (column, statistics with { Count = 1_000, ValuesTruncated = true }),
            Manifests.Values("spam", ColumnKind.Boolean, ("false", 800), ("true", 200))
        );
    }
}
