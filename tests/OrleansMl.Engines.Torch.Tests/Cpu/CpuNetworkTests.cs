using System.Runtime.InteropServices;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Cpu;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Tests.Export;
using OrleansMl.Engines.Torch.Tests.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Tests.Cpu;

/// <summary>Compares the CPU kernels with LibTorch's autograd.</summary>
public sealed class CpuNetworkTests
{
    private const int Rows = 21;
    private static readonly string[] WithoutKernels = ["cnn with batch norm", "resnet"];

    public static TheoryData<string> PlanNames => [.. Plans.All.Keys.Except(WithoutKernels)];

    [Theory]
    [MemberData(nameof(PlanNames))]
    public void The_loss_and_gradients_are_those_of_autograd(string name) =>
        AssertSameAsAutograd(Plans.All[name]);

    [Theory]
    [InlineData(3, 1, 2, ActivationKind.Relu)]
    [InlineData(5, 2, 3, ActivationKind.Silu)]
    [InlineData(4, 1, 2, ActivationKind.Tanh)]
    [InlineData(1, 3, 2, ActivationKind.Relu)]
    public void Convolutions_of_a_color_image_with_other_inputs_match_autograd(
        int kernel,
        int stride,
        int pool,
        ActivationKind activation
    )
    {
        int Side(int side) => (((side + (kernel / 2 * 2) - kernel) / stride) + 1) / pool;
        Layer[] encoder =
        [
            new Conv2dLayer(3, 16, 3, 1, 1),
            new ActivationLayer(activation),
            new MaxPool2dLayer(1, 1),
            new Conv2dLayer(16, 19, kernel, stride, kernel / 2),
            new MaxPool2dLayer(pool, pool),
            new ActivationLayer(activation),
            new FlattenLayer(),
            new LinearLayer(19 * Side(15) * Side(21), 70),
            new DropoutLayer(0.6),
        ];
        var image = new ImageTransform(15, 21, 3, [0.5f, 0.5f, 0.5f], [0.3f, 0.3f, 0.3f]);
        var city = new CategoryTransform(false, ["a", "b", "c"]);
        InputPlan[] inputs =
        [
            new("city", "city", city, [new EmbeddingLayer(4, 3), new DropoutLayer(0.2)], 3),
            new("image", "image", image, encoder, 70),
        ];
        var head = Plans.All["cnn"].Heads[0] with { Layers = [new LinearLayer(73, 5)] };

        AssertSameAsAutograd(new ModelPlan(inputs, [], 73, [head]));
    }

    [Theory]
    [InlineData(1, 3, 0)]
    [InlineData(7, 3, 1)]
    [InlineData(7, 2, 0)]
    [InlineData(32, 5, 2)]
    public void Convolutions_before_overlapping_pooling_match_autograd(
        int channels,
        int kernel,
        int padding
    )
    {
        int Side(int side) => ((side + (2 * padding) - kernel - 2) / 2) + 1;
        Layer[] encoder =
        [
            new Conv2dLayer(3, 5, 1, 1, 0),
            new Conv2dLayer(5, channels, 3, 1, 1),
            new Conv2dLayer(channels, 10, kernel, 1, padding),
            new MaxPool2dLayer(3, 2),
            new ActivationLayer(ActivationKind.Relu),
            new FlattenLayer(),
            new LinearLayer(10 * Side(12) * Side(17), 5),
        ];
        var image = new ImageTransform(12, 17, 3, [0.5f, 0.5f, 0.5f], [0.3f, 0.3f, 0.3f]);
        var head = Plans.All["cnn"].Heads[0] with { Layers = [new LinearLayer(5, 5)] };

        AssertSameAsAutograd(
            new ModelPlan([new("image", "image", image, encoder, 5)], [], 5, [head])
        );
    }

    [Theory]
    [InlineData(LossKind.MeanAbsolute, false)]
    [InlineData(LossKind.Huber, true)]
    [InlineData(LossKind.Quantile, false)]
    public void Weighted_smoothed_and_probabilistic_losses_match_autograd(LossKind loss, bool soft)
    {
        var plan = Plans.All["several heads"];
        HeadPlan[] heads =
        [
            plan.Heads[0] with
            {
                ClassWeights = [1, 2, 0.5f, 3, 1],
                LabelSmoothing = 0.1f,
                Weight = 2,
            },
            plan.Heads[1] with
            {
                ClassWeights = [0.5f, 3],
                LabelSmoothing = 0.2f,
            },
            plan.Heads[2] with
            {
                Loss = loss,
                HuberDelta = 4.3f,
                Share = 0.8f,
                TargetShift = loss is LossKind.Huber ? 20 : 2,
                Weight = 0.5f,
            },
        ];

        AssertSameAsAutograd(plan with { Heads = heads }, change: batch =>
            soft
                ? batch with
                {
                    Probabilities = [Distributions(batch, 5), Distributions(batch, 2), null],
                }
                : batch
        );

        static torch.Tensor Distributions(Batch batch, int classes) =>
            torch.randn(batch.Rows, classes).softmax(1);
    }

    [Fact]
    public void Frozen_layers_and_absent_classes_match_autograd()
    {
        var plan = Plans.All["mlp with embeddings"];
        plan = plan with { Heads = [plan.Heads[0] with { LabelSmoothing = 0.1f }] };

        AssertSameAsAutograd(
            plan,
            change: batch => batch with { Targets = [batch.Targets[0].remainder(2).mul(3)] },
            isFrozen: name => name.StartsWith("combiner", StringComparison.Ordinal),
            present:
            [
                [0, 2, 3],
            ]
        );
    }

    [Theory]
    [InlineData("cnn with batch norm", 16, 1)]
    [InlineData("resnet", 16, 1)]
    [InlineData("cnn", 1_000_000, 1)]
    [InlineData("cnn", 15_000, 2)]
    public void Other_layers_and_large_steps_are_left_to_libtorch(
        string name,
        int rows,
        int threads
    )
    {
        using var parameters = NetworkParameters.Initialize(Plans.All[name], 1, torch.CPU);

        Assert.Null(CpuNetwork.TryCreate(new Network(Plans.All[name], parameters), rows, threads));
    }

    private static void AssertSameAsAutograd(
        ModelPlan plan,
        Func<Batch, Batch>? change = null,
        Func<string, bool>? isFrozen = null,
        IReadOnlyList<long[]?>? present = null
    )
    {
        using var scope = torch.NewDisposeScope();
        using var expected = NetworkParameters.Initialize(plan, 1, torch.CPU);
        using var actual = NetworkParameters.Initialize(plan, 1, torch.CPU);
        foreach (var parameter in expected.Trained.Concat(actual.Trained))
            parameter.Tensor.requires_grad = isFrozen?.Invoke(parameter.Spec.Name) is not true;

        using var loss = new HeadLoss(plan.Heads, torch.CPU, present);
        using var kernels = CpuNetwork.TryCreate(new Network(plan, actual), Rows, 1, present)!;
        using var batches = new BatchAssembler(PlanTables.Of(plan, Rows, seed: 3).Train, plan);

        // The second batch is smaller, and finds the first one's values in the buffers.
        foreach (var rows in (int[])[Rows, 7])
        {
            var batch = batches.Assemble([.. Enumerable.Range(Rows - rows, rows)]);
            batch = change?.Invoke(batch) ?? batch;
            torch.manual_seed(rows);
            var outputs = new Network(plan, expected).Forward(batch, training: true);
            var value = loss.Of(outputs, batch);
            value.backward();

            AssertClose("loss", value, [kernels.Backward(batch, seed: rows)]);
            for (var i = 0; i < outputs.Count; i++)
                AssertClose($"head {i}", outputs[i], kernels.Outputs[i].Span);
            foreach (var (first, second) in expected.All.Zip(actual.All))
            {
                AssertClose(first.Spec.Name, first.Tensor, second.ToArray());
                if (first.Spec.Trained)
                    AssertClose(first.Spec.Name, first.Tensor.grad, kernels.GradientOf(second));
                first.Tensor.grad = null;
            }
        }
    }

    private static void AssertClose(string name, torch.Tensor? tensor, ReadOnlySpan<float> actual)
    {
        var expected = tensor is null
            ? []
            : MemoryMarshal.Cast<byte, float>(tensor.detach().contiguous().bytes).ToArray();
        Assert.Equal(expected.Length, actual.Length);

        var tolerance = 1e-6 + (1e-4 * expected.Select(Math.Abs).DefaultIfEmpty().Max());
        for (var i = 0; i < expected.Length; i++)
        {
            if (!(Math.Abs(expected[i] - actual[i]) <= tolerance))
                Assert.Fail($"{name}[{i}]: expected {expected[i]}, got {actual[i]}.");
        }
    }
}
