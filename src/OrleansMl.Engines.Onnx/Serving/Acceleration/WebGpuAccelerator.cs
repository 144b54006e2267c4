using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.ML.OnnxRuntime;

namespace OrleansMl.Engines.Onnx.Serving.Acceleration;

/// <summary>A GPU of any vendor, through the WebGPU plug-in. The plug-in can use only one adapter per process.</summary>
internal sealed class WebGpuAccelerator(string name, int index) : OnnxAccelerator(name)
{
    private const string Provider = "WebGpuExecutionProvider";

    // All sessions share one context, and using it concurrently can crash the process (https://github.com/microsoft/onnxruntime/issues/32561).
    private static readonly Lock Context = new();
    private static volatile OrtEpDevice? s_device;
    private static bool s_isRegistered;

    public override Lock RunGate => Context;

    public override Lock GetLifetimeGate() => Context;

    public override string Describe() =>
        Find().HardwareDevice.Type == OrtHardwareDeviceType.CPU
            ? "WebGPU on a software adapter"
            : "WebGPU";

    public override void Configure(SessionOptions options, long memoryLimit) =>
        options.AppendExecutionProvider(
            OrtEnv.Instance(),
            [Find()],
            new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["adapterIndex"] = index.ToString(CultureInfo.InvariantCulture),
                // Without bounds checks, an index in a request could read the buffers of other models.
                ["enableRobustness"] = "1",
            }
        );

    private static string? FindPlugIn()
    {
        var file =
            OperatingSystem.IsWindows() ? "onnxruntime_providers_webgpu.dll"
            : OperatingSystem.IsMacOS() ? "libonnxruntime_providers_webgpu.dylib"
            : "libonnxruntime_providers_webgpu.so";
        var folders = AppContext.GetData("NATIVE_DLL_SEARCH_DIRECTORIES") as string ?? "";
        return folders
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Append(AppContext.BaseDirectory)
            .Select(folder => Path.Combine(folder, file))
            .FirstOrDefault(File.Exists);
    }

    private OrtEpDevice Find()
    {
        if (s_device is { } known)
            return known;

        lock (Context)
        {
            if (OperatingSystem.IsLinux() && !NativeLibrary.TryLoad("libvulkan.so.1", out _))
                throw Unavailable(
                    "the Vulkan loader (libvulkan.so.1) was not found. Install libvulkan1 and the GPU's Vulkan driver."
                );

            if (!s_isRegistered)
                Register();
            s_isRegistered = true;
            s_device = OrtEnv
                .Instance()
                .GetEpDevices()
                .FirstOrDefault(accelerator => accelerator.EpName == Provider)
                ?? throw Unavailable(
                    "ONNX Runtime found no GPU. Install the GPU's driver, give this process access to the GPU, and restart it."
                );
            return s_device;
        }
    }

    private void Register()
    {
        var path = FindPlugIn()
            ?? throw Unavailable(
                "this program lacks the WebGPU plug-in (Microsoft.ML.OnnxRuntime.EP.WebGpu)."
            );
        try
        {
            OrtEnv.Instance().RegisterExecutionProviderLibrary("orleansml-webgpu", path);
        }
        catch (OnnxRuntimeException error)
        {
            throw Unavailable($"the WebGPU plug-in did not load: {error.Message}", error);
        }
    }
}
