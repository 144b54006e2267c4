using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.ML.OnnxRuntime;

namespace OrleansMl.Engines.Onnx.Serving.Acceleration;

/// <summary>An NVIDIA GPU, through the CUDA execution provider.</summary>
internal sealed class CudaAccelerator(string name, int index) : OnnxAccelerator(name)
{
    // The provider links the first four, and loads cuDNN at its first convolution.
    private static readonly string[] LinuxLibraries =
    [
        "libcudart.so.13",
        "libcublas.so.13",
        "libcublasLt.so.13",
        "libcurand.so.10",
        "libcudnn.so.9",
    ];

    private volatile bool _isUsed;

    // CUDA keeps a fatal error in the context, and every later call returns it.
    public override bool IsLost => _isUsed && !Synchronize(index);

    public static bool IsProviderInstalled =>
        OrtEnv
            .Instance()
            .GetAvailableProviders()
            .Contains("CUDAExecutionProvider", StringComparer.Ordinal);

    /// <summary>
    /// Returns the provider's options. TF32 is off, because it rounds operands to 10 mantissa bits, and the outputs would differ from the
    /// CPU's.
    /// </summary>
    public static Dictionary<string, string> CreateOptions(int index, long memoryLimit)
    {
        var options = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["device_id"] = index.ToString(CultureInfo.InvariantCulture),
            ["use_tf32"] = "0",
        };
        if (memoryLimit == 0)
            return options;

        options["gpu_mem_limit"] = memoryLimit.ToString(CultureInfo.InvariantCulture);
        // By default, the arena doubles when it grows, and a convolution takes all the workspace that it can use.
        options["arena_extend_strategy"] = "kSameAsRequested";
        options["cudnn_conv_use_max_workspace"] = "0";
        return options;
    }

    public override string Describe()
    {
        if (!IsProviderInstalled)
            throw Unavailable(
                "this ONNX Runtime has no CUDA support. Install the package orleansml-serving-cuda, or serve on webgpu."
            );

        if (IsLost)
            throw Unavailable(
                "it failed, and CUDA cannot recover in a running process. Restart the silo."
            );

        var driver = OperatingSystem.IsWindows() ? "nvcuda.dll" : "libcuda.so.1";
        if (!NativeLibrary.TryLoad(driver, out _))
            throw Unavailable(
                $"the NVIDIA driver ({driver}) was not found. Install a driver that supports CUDA 13; in a container, pass --gpus."
            );

        string[] missing = OperatingSystem.IsLinux()
            ? [.. LinuxLibraries.Where(library => !NativeLibrary.TryLoad(library, out _))]
            : [];
        return missing.Length == 0
            ? "CUDA"
            : throw Unavailable(
                $"the libraries {string.Join(", ", missing)} were not found. Install CUDA 13 and cuDNN 9, or add their folder to LD_LIBRARY_PATH."
            );
    }

    public override void Configure(SessionOptions options, long memoryLimit)
    {
        using var cuda = new OrtCUDAProviderOptions();
        cuda.UpdateOptions(CreateOptions(index, memoryLimit));
        options.AppendExecutionProvider_CUDA(cuda);
        _isUsed = true;
    }

    private static unsafe bool Synchronize(int accelerator)
    {
        var file = OperatingSystem.IsWindows() ? "cudart64_13.dll" : LinuxLibraries[0];
        if (!NativeLibrary.TryLoad(file, out var runtime))
            return true;

        var select = (delegate* unmanaged<int, int>)
            NativeLibrary.GetExport(runtime, "cudaSetDevice");
        var synchronize = (delegate* unmanaged<int>)
            NativeLibrary.GetExport(runtime, "cudaDeviceSynchronize");
        return select(accelerator) == 0 && synchronize() == 0;
    }
}
