using OrleansMl.Contracts;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Attacks;

public sealed class AdversarialTrainingTests : IDisposable
{
    private readonly TrainingBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void The_model_gives_up_a_pixel_that_predicts_perfectly_but_can_be_flipped_within_epsilon()
    {
        // The first pixel always shows the label, by 0.08. The second shows it by 1, but is wrong in every tenth row.
        var data = new MemoryDataset(400)
            .Image("image", 1, 2, 1, row =>
                [(byte)(118 + (row % 2 * 20)), (byte)(row % 2 == 1 ^ row % 20 < 2 ? 255 : 0)]
            )
            .Boolean("odd", row => row % 2 == 1);

        var plain = Weights("");
        var robust = Weights(", adversarial: { epsilon: 0.1 }");

        Assert.True(plain[0] > 3 * plain[1], $"{plain[0]}, {plain[1]}");
        Assert.True(Math.Abs(robust[0]) < 0.2 * robust[1], $"{robust[0]}, {robust[1]}");

        float[] Weights(string more)
        {
            using var observer = new RecordingObserver();
            var config = $$"""
                model: m
                dataset: memory
                input_features: [{ name: image, type: image, preprocessing: { scaling: standardize }, encoder: { type: flatten } }]
                output_features: [{ name: odd, type: binary }]
                trainer: { epochs: 30, batch_size: 40, optimizer: { type: adam, learning_rate: 0.1 }{{more}} }
                """;
            var file = SafetensorsFile.Read(_bench.Train(data, config, observer).WeightsPath);
            return file.Get("heads.odd.0.weight").AsSingles().ToArray();
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_resumed_run_ends_in_the_same_bytes(bool hasImages)
    {
        var data = hasImages ? Examples.Corners(64, 16) : Examples.Customers(80);
        var config = (hasImages ? Configurations.Everything : Configurations.Table).Replace(
            "trainer:",
            "trainer:\n  adversarial: { epsilon: 0.1, steps: 2 }",
            StringComparison.Ordinal
        );
        using var first = new RecordingObserver();
        using var second = new RecordingObserver();

        var whole = _bench.Train(data, config, first);
        var resumed = _bench.Train(data, config, second, first.Checkpoints[0].Path);

        Assert.Equal(
            TrainingBench.Sha256(whole.WeightsPath),
            TrainingBench.Sha256(resumed.WeightsPath)
        );
    }

    [Theory]
    [InlineData(
        "age, type: number",
        "",
        "model_type: trees",
        "does not apply to model_type: trees"
    )]
    [InlineData("age, type: number", ", optimizer: { type: newton }", "", "the newton optimizer")]
    [InlineData("age, type: number", "", "online: { topic: clicks }", "combined with 'online'")]
    [InlineData("city, type: category", "", "", "the attack cannot change any input")]
    [InlineData("visits, type: number", "", "", "the attack cannot change any input")]
    public void A_combination_that_cannot_work_is_rejected_by_name(
        string input,
        string trainer,
        string more,
        string message
    )
    {
        var config = $$"""
            model: m
            dataset: memory
            input_features: [{ name: {{input}} }]
            output_features: [{ name: bought, type: binary }]
            trainer: { adversarial: { epsilon: 0.1 }{{trainer}} }
            {{more}}
            """;

        var error = Assert.Throws<InvalidInputException>(() =>
            TrainingPlanner.Plan(config, Examples.Customers(50).Manifest)
        );

        Assert.Contains("trainer.adversarial", error.Message, StringComparison.Ordinal);
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }
}
