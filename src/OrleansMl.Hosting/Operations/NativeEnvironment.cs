using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using OrleansMl.Core.Work;

namespace OrleansMl.Hosting.Operations;

/// <summary>Variables of the process's native environment, which <see cref="Environment"/> copies once and does not write back.</summary>
internal static partial class NativeEnvironment
{
    /// <summary>Keeps ONNX Runtime from starting its telemetry; must come before its library loads.</summary>
    /// <exception cref="InvalidOperationException">The variable could not be set.</exception>
    public static void DisableOnnxRuntimeTelemetry() => Set("ORT_DISABLE_TELEMETRY", "1");

    /// <summary>Gives GPUs the same numbers in the silo and all its workers; must come before CUDA loads.</summary>
    public static void OrderCudaDevices() =>
        Set(
            Accelerators.CudaOrderVariable,
            Accelerators.CudaOrder(
                Environment.GetEnvironmentVariable(Accelerators.CudaOrderVariable)
            )
        );

    /// <summary>Sets a variable for native code of this process and for its children.</summary>
    public static void Set(string name, string value)
    {
        Environment.SetEnvironmentVariable(name, value);
        if (!OperatingSystem.IsWindows() && SetEnv(name, value, 1) != 0)
            throw new InvalidOperationException(
                $"The environment variable {name} could not be set: error {Marshal.GetLastPInvokeError()}."
            );
    }

    /// <summary>Sets the umask so that new files of this process and its children (keys, data, sockets, logs) are accessible only to their owner.</summary>
    public static void KeepFilesPrivate()
    {
        if (!OperatingSystem.IsWindows())
            _ = SetMask(OthersBits);
    }

    /// <summary>Ends the process without running the destructors of native libraries, whose threads are still running.</summary>
    public static void ExitAtOnce(int code)
    {
        if (OperatingSystem.IsWindows())
            Environment.Exit(code);
        else
            Exit(code);
    }

    [UnsupportedOSPlatform("windows")]
    [LibraryImport("libc", EntryPoint = "_exit")]
    private static partial void Exit(int code);

    // Octal 077.
    private const uint OthersBits = 63;

    [UnsupportedOSPlatform("windows")]
    [LibraryImport("libc", EntryPoint = "umask")]
    private static partial uint SetMask(uint mask);

    [UnsupportedOSPlatform("windows")]
    [LibraryImport(
        "libc",
        EntryPoint = "setenv",
        StringMarshalling = StringMarshalling.Utf8,
        SetLastError = true
    )]
    private static partial int SetEnv(string name, string value, int overwrite);
}
