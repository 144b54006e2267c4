using OrleansMl.Core.Serving.Devices;
using OrleansMl.Engines.Onnx.Serving.Devices;

namespace OrleansMl.Engines.Onnx.Tests.Serving.Devices;

public sealed class DeviceErrorsTests
{
    [Theory]
    [InlineData("CUBLAS failure 3: CUBLAS_STATUS_ALLOC_FAILED ; GPU=0", DeviceFault.Failed)]
    [InlineData("CUDA failure 2: out of memory ; GPU=0", DeviceFault.Failed)]
    [InlineData("CUDNN failure 5000: CUDNN_STATUS_EXECUTION_FAILED", DeviceFault.Failed)]
    [InlineData(
        "CUDA failure 700: an illegal memory access was encountered",
        DeviceFault.Unavailable
    )]
    [InlineData(
        "Available memory of 1024 is smaller than requested bytes of 4096",
        DeviceFault.MemoryLimit
    )]
    [InlineData(
        "Non-zero status code returned while running MatMul node. MatMul dimension mismatch",
        null
    )]
    public void A_devices_errors_are_distinguished_from_the_callers(
        string message,
        DeviceFault? fault
    ) =>
        Assert.Equal(
            fault,
            DeviceErrors.Translate(new InvalidOperationException(message), "cuda:0")?.Fault
        );
}
