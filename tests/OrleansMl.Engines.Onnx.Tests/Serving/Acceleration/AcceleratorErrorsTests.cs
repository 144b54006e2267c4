using OrleansMl.Core.Serving.Acceleration;
using OrleansMl.Engines.Onnx.Serving.Acceleration;

namespace OrleansMl.Engines.Onnx.Tests.Serving.Acceleration;

public sealed class AcceleratorErrorsTests
{
    [Theory]
    [InlineData("CUBLAS failure 3: CUBLAS_STATUS_ALLOC_FAILED ; GPU=0", AcceleratorFault.Failed)]
    [InlineData("CUDA failure 2: out of memory ; GPU=0", AcceleratorFault.Failed)]
    [InlineData("CUDNN failure 5000: CUDNN_STATUS_EXECUTION_FAILED", AcceleratorFault.Failed)]
    [InlineData(
        "CUDA failure 700: an illegal memory access was encountered",
        AcceleratorFault.Unavailable
    )]
    [InlineData(
        "Available memory of 1024 is smaller than requested bytes of 4096",
        AcceleratorFault.MemoryLimit
    )]
    [InlineData(
        "Non-zero status code returned while running MatMul node. MatMul dimension mismatch",
        null
    )]
    public void A_devices_errors_are_distinguished_from_the_callers(
        string message,
        AcceleratorFault? fault
    ) =>
        Assert.Equal(
            fault,
            AcceleratorErrors.Translate(new InvalidOperationException(message), "cuda:0")?.Fault
        );
}
