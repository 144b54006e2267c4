using System.Runtime.InteropServices;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Reports.Robustness;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.FineTuning;
using OrleansMl.Engines.Torch.Tests.Reports;
using OrleansMl.Engines.Torch.Tests.Training;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Tests.Acceleration;

/// <summary>Finds tensors on the wrong device without a GPU, by training on <see cref="StrictAccelerator"/>.</summary>
public sealed class AcceleratorPlacementTests : IDisposable
{
    private readonly TrainingPaths _paths = new();

    public void Dispose() => _paths.Dispose();

    [Theory]
    [InlineData("table")]
    [InlineData("regression")]
    [InlineData("cnn")]
    [InlineData("resnet")]
    [InlineData("newton")]
    [InlineData("ensemble")]
    [InlineData("resumed")]
    [InlineData("fine-tuning")]
    [InlineData("online")]
    [InlineData("online-continued")]
    [InlineData("leader")]
    [InlineData("follower")]
    [InlineData("graph")]
    [InlineData("graph-images")]
    [InlineData("graph-lora")]
    [InlineData("graph-new-head")]
    [InlineData("graph-leader")]
    [InlineData("graph-online")]
    [InlineData("graph-folds")]
    public void Training_on_another_device_matches_the_cpu(string path) =>
        TrainingPaths.AssertSame(_paths.Train(path), _paths.Train(path, StrictAccelerator.Options));

    // This device repeats the projection head's forward pass on each read, which moves the head's running statistics.
    [Fact]
    public void Contrastive_training_on_another_device_gives_the_weights_of_the_cpu() =>
        TrainingPaths.AssertSameArrays(
            _paths.Train("contrastive"),
            _paths.Train("contrastive", StrictAccelerator.Options),
            "weight",
            "bias"
        );

    // Like a GPU, this device draws other dropout masks than the CPU. Private training is never repeatable.
    [Theory]
    [InlineData("dropout")]
    [InlineData("graph-private")]
    public void Random_training_on_another_device_exports_a_valid_model(string path) =>
        TrainingBench.CheckExport(_paths.Train(path, StrictAccelerator.Options));

    [Theory]
    [InlineData("input_ids")]
    [InlineData("image")]
    public void Gradient_reports_on_another_device_match_the_cpu(string input)
    {
        var isImage = input == "image";
        using var bench = new ReportBench(
            isImage ? Examples.Corners(20, 0, 8) : TinyGraph.Texts(new MemoryDataset(20, 0, 8)),
            "label"
        )
        {
            Options = new()
            {
                Model = "m",
                Full = true,
                IgSteps = 2,
                AttackSteps = 2,
                AttackQueries = 1,
            },
        };
        var (context, _) = bench.Train(
            "input_features: all\noutput_features: [{ name: label, type: category }]\nstart_from: imported\ntrainer: { epochs: 3, batch_size: 10 }",
            (isImage ? TinyGraph.Convolutional(Examples.Side, 4) : TinyGraph.Encoder(3)).Import(
                bench.Training
            )
        );

        var expected = Analyze();
        bench.Engine = StrictAccelerator.Options;

        Assert.Equal(expected, Analyze(), (a, b) => Math.Abs(a - b) < 1e-4);

        double[] Analyze()
        {
            var report = ReportBench.Write(context, new GradientSection(), new RobustnessSection());
            return
            [
                .. ReportBench.Column(report, "integrated_gradients", input),
                isImage ? ReportBench.Metric(report, "pgd_accuracy") : 0,
            ];
        }
    }

    [Fact]
    public void Gradient_accumulation_on_another_device_matches_the_cpu()
    {
        var strict = StrictAccelerator.Options;
        var small = strict with
        {
            AfterForward = strict.AfterForward + MicroBatchTests.FitsOnly(10),
        };
        TrainingPaths.AssertSame(_paths.Train("cnn"), _paths.Train("cnn", small));
    }

    [Theory]
    [InlineData("features")]
    [InlineData("targets")]
    [InlineData("weights")]
    public void A_planted_cpu_tensor_fails_the_step(string planted)
    {
        var plan = TrainingPlanner
            .Plan(Configurations.Everything, Examples.Corners(20, 8).Manifest)
            .Model;
        using var scope = torch.NewDisposeScope();

        Step(onCpu: "nothing");
        Assert.Throws<ExternalException>(() => Step(onCpu: planted));

        void Step(string onCpu)
        {
            torch.Device DeviceOf(string part) =>
                part == onCpu ? torch.CPU : StrictAccelerator.Open();

            using var parameters = NetworkParameters.Initialize(plan, 1, DeviceOf("weights"));
            using var loss = new HeadLoss(plan.Heads, StrictAccelerator.Open());
            var batch = new Batch(
                2,
                [torch.rand(2, Examples.Side, Examples.Side, 1).to(DeviceOf("features"))],
                [torch.arange(2).to(DeviceOf("targets"))]
            );
            loss.Of(new Network(plan, parameters).Forward(batch, training: true), batch);
        }
    }

    [Fact]
    public void Opening_a_device_turns_tf32_off()
    {
        torch.InitializeDeviceType(DeviceType.CPU);
        torch.backends.cudnn.allow_tf32 = true;
        torch.backends.cuda.matmul.allow_tf32 = true;

        TrainingAccelerator.Open("cpu:0");

        Assert.False(torch.backends.cudnn.allow_tf32);
        Assert.False(torch.backends.cuda.matmul.allow_tf32);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Tf32_is_on_only_during_a_training_step_that_allows_it(bool isAllowed)
    {
        var plan = TrainingPlanner
            .Plan(Configurations.Everything, Examples.Corners(20, 8).Manifest)
            .Model;
        using var scope = torch.NewDisposeScope();
        using var parameters = NetworkParameters.Initialize(
            plan,
            1,
            TrainingAccelerator.Open("cpu:0")
        );
        var network = new Network(plan, parameters);
        var batch = new Batch(2, [torch.rand(2, Examples.Side, Examples.Side, 1)], []);
        List<(bool, bool)> seen = [];
        var batcher = new MicroBatcher(torch.CPU, _ =>
            seen.Add((torch.backends.cudnn.allow_tf32, torch.backends.cuda.matmul.allow_tf32))
        )
        {
            AllowsTf32 = isAllowed,
        };

        batcher.Backward(network, batch, seed: 0, outputs => (outputs[0].sum(), outputs[0].sum()));
        batcher.Infer(batch, network.Predict);

        Assert.Equal([(isAllowed, isAllowed), (false, false)], seen);
    }

    [Fact]
    public void The_probe_passes_a_working_device_and_explains_a_missing_one()
    {
        Assert.InRange(AcceleratorProbe.DifferenceFromCpu(StrictAccelerator.Open()), 0, 1e-5);
        Assert.True(AcceleratorProbe.Run("cpu:0").IsAvailable);
        Assert.Contains("'cuda:99' is not available", AcceleratorProbe.Run("cuda:99").Error);
    }
}
