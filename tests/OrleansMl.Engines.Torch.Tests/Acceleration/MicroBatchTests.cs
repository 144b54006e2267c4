using System.Runtime.InteropServices;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Work;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Engines.Torch.Training;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Tests.Acceleration;

/// <summary>Injects the errors that LibTorch raises on a GPU into training on the CPU.</summary>
public sealed class MicroBatchTests : IDisposable
{
    private const string OutOfMemory = "CUDA out of memory. Tried to allocate 2.00 GiB.\nframe #0";

    private readonly TrainingPaths _paths = new();

    public void Dispose() => _paths.Dispose();

    internal static Action<long> FitsOnly(int examples) =>
        size =>
        {
            if (size > examples)
                Raise(OutOfMemory);
        };

    [Theory]
    [InlineData("table")]
    [InlineData("contrastive")]
    [InlineData("fine-tuning")]
    [InlineData("ensemble")]
    [InlineData("online")]
    public void Micro_batches_give_the_weights_of_whole_batches_and_a_note(string path)
    {
        var whole = _paths.Train(path);
        var split = _paths.Train(path, new TorchTrainingOptions { AfterForward = FitsOnly(4) });

        TrainingPaths.AssertSame(whole, split);
        Assert.DoesNotContain(whole.Notes, note => note.Contains("micro-batches"));
        Assert.Contains(split.Notes, note => note.Contains("at most 3 examples. Each update"));
    }

    [Fact]
    public void Gradients_that_were_accumulated_before_the_error_are_discarded()
    {
        // Pass 1 is the whole batch, 2 and 3 its halves without gradients, and 4 accumulates the first half.
        var passes = 0;
        var options = new TorchTrainingOptions
        {
            AfterForward = _ =>
            {
                if (++passes is 1 or 5)
                    Raise(OutOfMemory);
            },
        };

        TrainingPaths.AssertSame(_paths.Train("table"), _paths.Train("table", options));
    }

    [Fact]
    public void Batch_normalization_gets_a_warning_and_a_minimum_size()
    {
        var split = _paths.Train(
            "batch-norm",
            new TorchTrainingOptions { AfterForward = FitsOnly(10) }
        );
        Assert.Contains(split.Notes, note => note.Contains("statistics of each micro-batch"));

        var error = Assert.Throws<AcceleratorOutOfMemoryException>(() =>
            _paths.Train("batch-norm", new TorchTrainingOptions { AfterForward = FitsOnly(4) })
        );
        Assert.EndsWith("Tried to allocate 2.00 GiB.", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Repeated_passes_use_the_same_dropout_masks_and_update_running_statistics_once()
    {
        var plan = TrainingPlanner
            .Plan(Configurations.Everything, Examples.Corners(20, 8).Manifest)
            .Model;
        using var scope = torch.NewDisposeScope();
        using var expected = NetworkParameters.Initialize(plan, 1, torch.CPU);
        using var actual = NetworkParameters.Initialize(plan, 1, torch.CPU);
        var images = torch.rand(16, Examples.Side, Examples.Side, 1);

        for (var half = 0; half < 2; half++)
        {
            torch.manual_seed(half);
            var batch = new Batch(8, [images.narrow(0, 8 * half, 8)], []);
            Cost(new Network(plan, expected).Forward(batch, training: true)).backward();
        }
        new MicroBatcher(torch.CPU, FitsOnly(8)).Backward(
            new Network(plan, actual),
            new Batch(16, [images], []),
            seed: 0,
            outputs => (Cost(outputs), Cost(outputs))
        );

        foreach (var (first, second) in expected.All.Zip(actual.All))
            Assert.True(
                (first.Tensor.grad ?? first.Tensor).allclose(
                    second.Tensor.grad ?? second.Tensor,
                    1e-4,
                    1e-4
                ),
                first.Spec.Name
            );

        static torch.Tensor Cost(IReadOnlyList<torch.Tensor> outputs) => outputs[0].square().sum();
    }

    [Theory]
    [InlineData(
        "CUDA error: uncorrectable ECC error encountered",
        typeof(AcceleratorFailureException)
    )]
    [InlineData("cuDNN error: CUDNN_STATUS_EXECUTION_FAILED", typeof(AcceleratorFailureException))]
    [InlineData("CUDA error: CUBLAS_STATUS_ALLOC_FAILED", typeof(AcceleratorOutOfMemoryException))]
    [InlineData(
        "NVML_SUCCESS == r INTERNAL ASSERT FAILED at \"/pytorch/c10/cuda/CUDACachingAllocator.cpp\":1154",
        typeof(AcceleratorOutOfMemoryException)
    )]
    [InlineData("mat1 and mat2 shapes cannot be multiplied", typeof(ExternalException))]
    public void Native_errors_are_classified_by_their_cause(string message, Type expected) =>
        Assert.Throws(expected, () =>
            _paths.Train("table", new TorchTrainingOptions { AfterForward = _ => Raise(message) })
        );

#pragma warning disable CA2201 // TorchSharp reports every native error with this reserved type.
    private static void Raise(string message) => throw new ExternalException(message);
#pragma warning restore CA2201
}
