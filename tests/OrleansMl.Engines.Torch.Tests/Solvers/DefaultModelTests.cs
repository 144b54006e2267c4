using OrleansMl.Contracts;
using OrleansMl.Core.Search.ModelTypes;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Solvers;

public sealed class DefaultModelTests
{
    [Theory]
    [InlineData("text", "binary", ModelType.Network)]
    [InlineData("text", "number", ModelType.Network)]
    [InlineData("band", "binary", ModelType.Trees)]
    [InlineData("band", "number", ModelType.Trees)]
    [InlineData("band, with a hint in the text", "binary", ModelType.Trees)]
    [InlineData("nothing", "binary", ModelType.Trees)]
    public void Auto_gives_up_trees_only_if_the_text_predicts_better(
        string cause,
        string type,
        ModelType expected
    )
    {
        var random = new Random(1);
        var data = new MemoryDataset(400)
            .Text("text", row => string.Join(' ', Enumerable.Range(0, 6).Select(i => Word(row, i))))
            .Number("x", row =>
                cause.StartsWith("band", StringComparison.Ordinal) ? row : random.Next(400)
            )
            .Integer("label", Label);
        var config = TrainingConfigParser.Parse(Config("auto", type));

        var resolved = AutoModelType.Resolve(config, data.Manifest, columns =>
            data.ReadShard("0", data.Manifest.Schema, columns)
        );

        Assert.Equal(expected, TrainingConfigParser.Parse(resolved.Source).ModelType);
        Assert.True(AutoModelType.CanResolveTo(config, resolved.Source));
        Assert.Throws<InvalidInputException>(() => TrainingPlanner.Plan(config, data.Manifest));

        static long Label(int row) => row is > 100 and < 300 ? 1 : 0;

        string Word(int row, int i) =>
            i == 0
            && (
                cause == "text"
                || (cause.Contains("hint", StringComparison.Ordinal) && row % 2 == 0)
            )
                ? $"e{Label(row)}{random.Next(10)}"
                : $"w{random.Next(200)}";
    }

    [Theory]
    [InlineData(true, ModelType.Network)]
    [InlineData(false, ModelType.Trees)]
    public void Auto_notices_words_that_are_too_rare_for_its_sample_but_not_those_of_copies(
        bool wordsMatter,
        ModelType expected
    )
    {
        // Each word has two rows, which are either copies or differ in x.
        const int Words = 40_000;
        var data = new MemoryDataset(2 * Words)
            .Text("text", row => $"a b c d e w{row / 2}")
            .Number("x", row => (wordsMatter ? row : row / 2) % 997)
            .Boolean("label", row => row / 2 % 2 == 0);

        var resolved = AutoModelType.Resolve(
            TrainingConfigParser.Parse(Config("auto")),
            data.Manifest,
            columns => data.ReadShard("0", data.Manifest.Schema, columns)
        );

        Assert.Equal(expected, resolved.ModelType);
    }

    [Fact]
    public void Sentences_that_repeat_are_free_text()
    {
        var data = new MemoryDataset(600)
            .Text("text", row => $"please call me about order {row / 3}")
            .Boolean("label", row => row < 300);
        var config = TrainingConfigParser.Parse(Config("network"));

        Assert.IsType<TextTransform>(
            TrainingPlanner.Plan(config, data.Manifest).Model.Inputs[0].Transform
        );
    }

    [Fact]
    public void Trees_do_not_diverge_on_a_rare_class()
    {
        using var bench = new TrainingBench();
        using var observer = new RecordingObserver();
        var random = new Random(1);
        var data = new MemoryDataset(30_000, test: 30_000)
            .Vector("x", 4, row =>
                [
                    .. Enumerable
                        .Range(0, 4)
                        .Select(_ => Noise() + (row % 500 == 0 && row % 2_500 != 0 ? 6 : 0)),
                ]
            )
            .Boolean("label", row => row % 500 == 0);

        Assert.InRange(LossOf("") / LossOf(", lambda_l2: 0"), 0, 0.5);

        double LossOf(string keys) =>
            bench
                .Train(data, $"{Config("trees")}\ntrees: {{ num_iterations: 40{keys} }}", observer)
                .Evaluations.Single(e => e.Split == "test")
                .Metrics["loss"];

        float Noise() => MathF.Log(random.NextSingle() / random.NextSingle());
    }

    private static string Config(string model, string type = "binary") =>
        $$"""
            model: m
            dataset: memory
            model_type: {{model}}
            input_features: { text: true }
            output_features: [{ name: label, type: {{type}} }]
            """;
}
