using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Jobs.Checks;
using OrleansMl.Core.Training.Jobs.Scoring;
using OrleansMl.Engines.Torch.Jobs;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Platform;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Tests.Acceleration;

/// <summary>The worker's part of <c>oml doctor --gpu</c>.</summary>
public sealed class AcceleratorCheckTests : IDisposable
{
    private const string Config = """
        model: m
        dataset: memory
        input_features: [{ name: image, type: image, encoder: { type: cnn, channels: [4], hidden: [8] } }]
        output_features: [{ name: label, type: category }]
        trainer: { epochs: 1, batch_size: 16 }
        """;

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();
    private readonly MemoryDataset _data = Examples.Corners(32, 8);

    public void Dispose()
    {
        _observer.Dispose();
        _bench.Dispose();
    }

    [Fact]
    public void Scoring_on_the_strict_device_matches_onnx_runtime()
    {
        var model = _bench.Train(_data, Config, _observer);
        var path = _bench.NewPath();
        File.WriteAllBytes(
            path,
            TensorFile.Write(GoldenSample.Parse(File.ReadAllBytes(model.GoldenPath)).Inputs)
        );

        AssertAgrees(
            new ScoringCheckJob(
                new ScoringModel(new("m", 1), model.OnnxPath, model.Signature!),
                path
            ),
            (runner, job) => runner.Run((ScoringCheckJob)job)
        );
    }

    [Fact]
    public void Gradients_on_the_strict_device_match_the_cpu()
    {
        var model = _bench.Train(_data, Config, _observer);
        var pixels = new byte[Examples.Side * Examples.Side];
        new Random(1).NextBytes(pixels);
        var rows = new ReportRows
        {
            Schema = [_data.Manifest.Schema.Single(column => column.Name == "image")],
            Columns = [new ColumnBatch { Pixels = pixels }],
            Targets = [0],
            RowNumbers = [0],
        };
        var request = new GradientRequest
        {
            Rows = rows,
            Background = rows,
            Output = "label",
            Classes = [0],
            Steps = 2,
            Images = 1,
        };
        var analysis = new AnalysisJob
        {
            Name = GradientRequest.Analysis,
            RequestPath = _bench.NewPath(),
            Training = _bench.Job(_data, Config),
            OnnxPath = model.OnnxPath,
            WeightsPath = model.WeightsPath,
        };
        File.WriteAllText(
            analysis.RequestPath,
            JsonSerializer.Serialize(request, ContractsJson.Options)
        );

        AssertAgrees(new GradientCheckJob(analysis), (runner, job) =>
            runner.Run((GradientCheckJob)job, _observer)
        );
    }

    [Theory]
    [InlineData(new[] { 1f, float.NaN }, new[] { 1f, 2f })]
    [InlineData(new[] { 1f }, new[] { 1f, 2f })]
    [InlineData(new[] { 0f }, new[] { 0f })]
    public void Results_that_cannot_be_compared_have_no_finite_difference(
        float[] actual,
        float[] expected
    ) => Assert.False(double.IsFinite(new Measurement(actual, 1).DifferenceFrom(new(expected, 1))));

    [Fact]
    public void The_release_that_a_node_must_have_is_the_one_of_torchsharp() =>
        Assert.StartsWith(
            $"{LibTorchInstallation.Release}.",
            torch.__version__,
            StringComparison.Ordinal
        );

    private void AssertAgrees(
        AcceleratorCheckJob job,
        Func<AcceleratorCheckRunner, AcceleratorCheckJob, AcceleratorCheckOutcome> run
    )
    {
        var reference = run(
            new AcceleratorCheckRunner(TrainingBench.Reference, TimeProvider.System),
            job with
            {
                IsReference = true,
                ScratchDirectory = _bench.NewPath(),
            }
        );
        var strict = run(
            new AcceleratorCheckRunner(
                TrainingBench.Reference,
                TimeProvider.System,
                StrictAccelerator.Options
            ),
            job with
            {
                Device = "cuda:0",
                ScratchDirectory = _bench.NewPath(),
            }
        );

        Assert.Null(strict.Fallback);
        Assert.InRange(Read(strict).DifferenceFrom(Read(reference)), 0, 1e-4);

        static Measurement Read(AcceleratorCheckOutcome outcome) =>
            outcome.ToMeasurement(File.ReadAllBytes(outcome.ValuesPath));
    }
}
