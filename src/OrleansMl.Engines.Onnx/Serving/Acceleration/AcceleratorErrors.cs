using OrleansMl.Core.Serving.Acceleration;

namespace OrleansMl.Engines.Onnx.Serving.Acceleration;

/// <summary>Recognizes a GPU's errors. ONNX Runtime reports them like those of invalid inputs, so only the text distinguishes them.</summary>
internal static class AcceleratorErrors
{
    // The first match wins.
    private static readonly (AcceleratorFault Fault, string[] Texts)[] Rules =
    [
        (AcceleratorFault.MemoryLimit, ["is smaller than requested bytes"]),
        (
            AcceleratorFault.Failed,
            [
                "out of memory",
                "ALLOC_FAILED",
                "ALLOCATION_FAILED",
                "cudaErrorMemoryAllocation",
                "Failed to allocate memory",
                "Failed to create GPU buffer",
                "cudaErrorInvalidConfiguration",
                "invalid configuration argument",
            ]
        ),
        (
            AcceleratorFault.Unavailable,
            [
                // After most of these, the context fails every later call.
                "CUDA failure",
                "CUDA error",
                "Failed to load library",
                "Failed to load shared library",
                "WebGPU device",
                "WebGPU adapter",
                "WebGPU context",
                "Device lost",
                "Device is lost",
                "[Device] is lost",
                "VK_ERROR_",
                "Failed to download data from buffer",
                "Failed to wait for the operation",
            ]
        ),
        (
            AcceleratorFault.Failed,
            [
                "CUBLAS",
                "CUDNN",
                "CURAND",
                "CUFFT",
                "WebGPU validation",
                "WebGPU compute pipeline",
                "Failed to create bind group",
                "dispatch group",
            ]
        ),
    ];

    /// <summary>Returns the exception for an error that the accelerator caused; null for any other error.</summary>
    public static AcceleratorException? Translate(Exception error, string accelerator)
    {
        foreach (var (fault, texts) in Rules)
        {
            if (texts.Any(text => error.Message.Contains(text, StringComparison.OrdinalIgnoreCase)))
                return new AcceleratorException(
                    fault,
                    $"The device {accelerator} failed: {Summarize(error)}",
                    error
                )
                {
                    RequestedBytes = OnnxErrors.FindRejectedBytes(error) ?? 0,
                };
        }
        return null;
    }

    /// <summary>Returns an error's message without the C++ signature and the assertion that may precede its reason.</summary>
    public static string Summarize(Exception error) =>
        OnnxErrors.Shorten(error.Message.Split(" was false. ")[^1]);
}
