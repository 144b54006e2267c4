using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.FineTuning;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Graphs;

/// <summary>Finds out whether a device has BF16 instructions. Without them, BF16 is emulated and slower than FP32.</summary>
internal static class MixedPrecision
{
    // Compute capability 8 is Ampere.
    private const int MinComputeCapability = 8;
    private const int ComputeCapabilityMajorAttribute = 75;

    private const int AmxBf16Bit = 1 << 22;
    private const int Avx512Bf16Bit = 1 << 5;

    private delegate int Initialize(uint flags);

    private delegate int GetDevice(out int device, int ordinal);

    private delegate int GetAttribute(out int value, int attribute, int device);

    /// <summary>Returns whether a run's steps compute in BF16.</summary>
    public static bool IsUsed(TrainerConfig trainer, torch.Device device) =>
        trainer.Precision is TrainingPrecision.Bf16 && IsSupported(device);

    /// <summary>Returns true for CUDA devices from Ampere on, and for CPUs with AVX512-BF16 or AMX.</summary>
    public static bool IsSupported(torch.Device device) =>
        device.type switch
        {
            DeviceType.CPU => CpuHasBf16(),
            DeviceType.CUDA => ComputeCapabilityOf(Math.Max(0, device.index))
                >= MinComputeCapability,
            _ => false,
        };

    private static bool CpuHasBf16() =>
        Avx512F.IsSupported
        && (
            (X86Base.CpuId(7, 1).Eax & Avx512Bf16Bit) != 0
            || (X86Base.CpuId(7, 0).Edx & AmxBf16Bit) != 0
        );

    // TorchSharp has no device properties, so this asks the CUDA driver. Its functions return 0 on success.
    private static int ComputeCapabilityOf(int ordinal)
    {
        var name = OperatingSystem.IsWindows() ? "nvcuda.dll" : "libcuda.so.1";
        if (!NativeLibrary.TryLoad(name, out var driver))
            return 0;

        return
            Export<Initialize>("cuInit")(0) == 0
            && Export<GetDevice>("cuDeviceGet")(out var device, ordinal) == 0
            && Export<GetAttribute>("cuDeviceGetAttribute")(
                out var major,
                ComputeCapabilityMajorAttribute,
                device
            ) == 0
            ? major
            : 0;

        T Export<T>(string function)
            where T : Delegate =>
            Marshal.GetDelegateForFunctionPointer<T>(NativeLibrary.GetExport(driver, function));
    }
}
