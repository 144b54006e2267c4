using System.Runtime.InteropServices;
using OrleansMl.Core.Training;
using OrleansMl.Core.Work;

namespace OrleansMl.Engines.Torch.Acceleration;

/// <summary>Classifies LibTorch's errors. TorchSharp raises all of them as one exception type, so only the text distinguishes them.</summary>
internal static class AcceleratorErrors
{
    private static readonly string[] OutOfMemoryTexts =
    [
        "CUDA out of memory",
        "_STATUS_ALLOC_FAILED",
        "DEVICE_ALLOCATION_FAILED",
    ];

    // "CUDA error: out of memory" belongs here: it means that another process left no memory even for a context.
    private static readonly string[] FailureTexts =
    [
        "CUDA error",
        "CUDA driver",
        "CUDA unknown error",
        "NVIDIA driver",
        "No CUDA GPUs",
        "CUDNN_STATUS_",
        "CUBLAS_STATUS_",
    ];

    /// <summary>Whether an allocation on the GPU failed. The device stays usable after that.</summary>
    public static bool IsOutOfMemory(Exception error) =>
        Mentions(error, OutOfMemoryTexts)
        // On a MIG device, the allocator fails while it asks NVML for the details of its out-of-memory message.
        || (
            Mentions(error, ["NVML_SUCCESS == r INTERNAL ASSERT FAILED"])
            && Mentions(error, ["CUDACachingAllocator"])
        );

    /// <summary>Whether the device caused an error, by failing or by running out of memory.</summary>
    public static bool IsAcceleratorError(Exception error) =>
        IsOutOfMemory(error) || Mentions(error, FailureTexts);

    /// <summary>Returns the exception that reports a device's error to the silo.</summary>
    public static Exception Translate(Exception error, string device) =>
        IsOutOfMemory(error)
            ? new AcceleratorOutOfMemoryException(
                $"Training does not fit in the memory of '{device}', even with gradient accumulation. Reduce the model size, the input size or trainer.batch_size. Alternatively, use a GPU with more memory or set compute.accelerator: cpu. {FirstLine(error)}",
                error
            )
            : new AcceleratorFailureException(
                $"The device '{device}' failed: {FirstLine(error)}",
                error
            );

    /// <summary>Returns an error's message without the native stack trace that follows it.</summary>
    public static string FirstLine(Exception error) => error.Message.Trim().Split('\n')[0].Trim();

    private static bool Mentions(Exception error, string[] texts) =>
        error is ExternalException
        && texts.Any(text => FirstLine(error).Contains(text, StringComparison.Ordinal));
}
