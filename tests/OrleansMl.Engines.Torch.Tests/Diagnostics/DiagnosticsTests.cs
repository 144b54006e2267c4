using OrleansMl.Contracts;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Updates.Numbers;
using static OrleansMl.Contracts.Training.Diagnostics.TrainingFindingCodes;

namespace OrleansMl.Engines.Torch.Tests.Diagnostics;

public sealed class DiagnosticsTests : IDisposable
{
    private const string Small = "combiner: { hidden: [32, 16] }";
    private const string Wide = "combiner: { hidden: [96, 96] }";
    private const string Trees = "model_type: trees";
    private const string Rate = "optimizer: { learning_rate: 0.005 }";

    private readonly TrainingBench _bench = new();

    public static TheoryData<string, string, string, string> Faults =>
        new()
        {
            { LearningRateTooHigh, "sound", Small, "epochs: 6, optimizer: { learning_rate: 0.5 }" },
            {
                LearningRateTooLow,
                "sound",
                Small,
                "epochs: 6, optimizer: { learning_rate: 0.00001 }"
            },
            { DeadUnits, "sound", Small, "epochs: 6, optimizer: { learning_rate: 2 }" },
            {
                SaturatedUnits,
                "unscaled",
                "combiner: { hidden: [16], activation: tanh }",
                "epochs: 3"
            },
            {
                VanishingGradients,
                "sound",
                "combiner: { hidden: [8, 8, 8, 8, 8, 8, 8], activation: sigmoid }",
                "epochs: 3, optimizer: { type: sgd, learning_rate: 0.05 }"
            },
            { UnscaledInput, "unscaled", Small, "epochs: 3" },
            { ConstantInput, "constant", Trees, "" },
            { ShiftedLabels, "shifted", Small, $"epochs: 3, {Rate}" },
            { ShiftedLabels, "shifted", Trees, "" },
            { MemorizedNoise, "random", Wide, $"epochs: 40, {Rate}" },
            { Overfitting, "noisy", Wide, $"epochs: 40, {Rate}" },
            { Underfitting, "curved", "", "" },
            { LossNotFalling, "random", "", "" },
        };

    public static TheoryData<string, string, string> SoundRuns =>
        new()
        {
            { "sound", Small, $"epochs: 8, {Rate}" },
            { "sound", "combiner: { hidden: [16], activation: tanh }", $"epochs: 8, {Rate}" },
            {
                "sound",
                "combiner: { hidden: [32, 32], activation: gelu, dropout: 0.2, normalization: layer }",
                $"epochs: 8, {Rate}"
            },
            {
                "sound",
                Small,
                "epochs: 8, optimizer: { type: sgd, learning_rate: 0.05, momentum: 0.9 }"
            },
            { "sound", "", "" },
            { "sound", Trees, "" },
            {
                "noisy",
                Wide,
                $"epochs: 40, {Rate}, early_stopping: {{ metric: loss, patience: 3 }}"
            },
            { "noisy", "", "" },
            {
                "curved",
                Small,
                $"epochs: 15, {Rate}, schedule: {{ type: cosine, warmup_steps: 20 }}"
            },
            { "number", Small, $"epochs: 8, {Rate}" },
        };

    public void Dispose() => _bench.Dispose();

    [Theory]
    [MemberData(nameof(Faults))]
    public void A_planted_fault_gets_its_finding(
        string code,
        string data,
        string model,
        string trainer
    )
    {
        using var observer = new RecordingObserver();

        Train(data, model, trainer, observer);

        Assert.Contains(code, Codes(observer));
    }

    [Theory]
    [MemberData(nameof(SoundRuns))]
    public void A_sound_run_gets_no_finding(string data, string model, string trainer)
    {
        using var observer = new RecordingObserver();

        Train(data, model, trainer, observer);

        Assert.Empty(Assert.Single(observer.Diagnostics).Diagnostics.Findings);
    }

    [Fact]
    public void A_run_that_diverges_reports_its_findings_before_it_fails()
    {
        using var observer = new RecordingObserver();

        Assert.Throws<InvalidInputException>(() =>
            Train(
                "number",
                Small,
                "epochs: 6, optimizer: { type: sgd, learning_rate: 5 }",
                observer
            )
        );

        Assert.Equal([LearningRateTooHigh, ExplodingGradients], Codes(observer));
    }

    [Fact]
    public void Diagnostics_and_the_sanity_check_change_no_weight_and_survive_a_resume()
    {
        const string Model = "combiner: { hidden: [16], dropout: 0.1, normalization: batch }";
        const string Trainer = $"epochs: 14, {Rate}";
        using RecordingObserver off = new(),
            on = new(),
            first = new() { HandOverAfter = 180 },
            second = new();

        var plain = Train("sound", Model, Trainer, off, job => job with { Diagnoses = false });
        var diagnosed = Train("sound", Model, Trainer, on, job => job with { ChecksSanity = true });
        Train("sound", Model, Trainer, first);
        Train("sound", Model, Trainer, second, job =>
            job with
            {
                ResumeFrom = first.Checkpoints[^1].Path,
            }
        );

        Assert.Empty(off.Diagnostics);
        Assert.Equal(
            TrainingBench.Sha256(plain.WeightsPath),
            TrainingBench.Sha256(diagnosed.WeightsPath)
        );
        Assert.Equal(
            File.ReadAllText(on.Diagnostics[^1].HistoryPath!),
            File.ReadAllText(second.Diagnostics[^1].HistoryPath!)
        );
    }

    [Theory]
    [InlineData(Small, $"epochs: 1, {Rate}")]
    [InlineData(Trees, "")]
    [InlineData("", "")]
    public void The_sanity_check_passes_on_random_labels_because_the_configuration_is_sound(
        string model,
        string trainer
    )
    {
        using var observer = new RecordingObserver();

        Train("random", model, trainer, observer, job => job with { ChecksSanity = true });

        Assert.StartsWith("The sanity check passed", observer.Diagnostics[^1].Diagnostics.Sanity);
    }

    [Theory]
    [InlineData(Small, "epochs: 1, optimizer: { learning_rate: 0.0000001 }")]
    [InlineData($"{Trees}\ntrees: {{ min_gain_to_split: 100000 }}", "")]
    public void The_sanity_check_stops_a_configuration_that_cannot_learn(
        string model,
        string trainer
    )
    {
        using var observer = new RecordingObserver();

        var error = Assert.Throws<InvalidInputException>(() =>
            Train("sound", model, trainer, observer, job => job with { ChecksSanity = true })
        );

        Assert.Contains("This points to the configuration", error.Message);
        Assert.Empty(observer.Points);
    }

    private static List<string> Codes(RecordingObserver observer) =>
        [.. observer.Diagnostics[^1].Diagnostics.Findings.Select(finding => finding.Code)];

    private TrainingOutcome Train(
        string data,
        string model,
        string trainer,
        RecordingObserver observer,
        Func<TrainingJob, TrainingJob>? change = null
    )
    {
        var scaling = data == "unscaled" ? ", preprocessing: { scaling: none }" : "";
        var config = $$"""
            model: m
            dataset: memory
            input_features: [{{string.Join(
                ", ",
                Enumerable.Range(0, 8).Select(i => $"{{ name: x{i}, type: number{scaling} }}")
            )}}]
            output_features: [{ name: y, type: {{(data == "number" ? "number" : "binary")}} }]
            {{model}}
            {{(trainer == "" ? "" : $"trainer: {{ batch_size: 32, {trainer} }}")}}
            """;
        var dataset = Table(data);
        var job = _bench.Job(dataset, config);
        return new TorchTrainingEngine(dataset, TimeProvider.System).Train(
            change?.Invoke(job) ?? job,
            observer
        );
    }

    private static MemoryDataset Table(string data)
    {
        var dataset = new MemoryDataset(train: 480, validation: 160, test: 160);
        var random = new SplitMix64(1);
        double[][] x =
        [
            .. Enumerable
                .Range(0, dataset.Rows + 1)
                .Select(_ =>
                    Enumerable.Range(0, 9).Select(_ => (2 * random.NextDouble()) - 1).ToArray()
                ),
        ];
        foreach (var i in Enumerable.Range(0, 8))
            dataset.Number($"x{i}", row =>
                data == "constant" && i == 5 ? 7 : x[row][i] * (data == "unscaled" ? 1_000 : 1)
            );

        // The ninth value is no input, so it acts as noise.
        return data switch
        {
            "number" => dataset.Number("y", row => Signal(row) + (0.1 * x[row][8])),
            "shifted" => dataset.Boolean("y", row => Signal(row + 1) > 0),
            "random" => dataset.Boolean("y", row => x[row][8] > 0),
            "noisy" => dataset.Boolean("y", row => Signal(row) > 0 != x[row][8] > 0.65),
            "curved" => dataset.Boolean("y", row => x[row][0] * x[row][1] > 0),
            _ => dataset.Boolean("y", row => Signal(row) + (0.1 * x[row][8]) > 0),
        };

        double Signal(int row) => x[row][0] + (0.7 * x[row][1]) - (0.5 * x[row][2]);
    }
}
