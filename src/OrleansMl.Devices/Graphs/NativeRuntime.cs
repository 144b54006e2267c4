using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.ML.OnnxRuntime;

namespace OrleansMl.Devices.Graphs;

/// <summary>Starts ONNX Runtime with its telemetry turned off.</summary>
internal static partial class NativeRuntime
{
    private static readonly Lazy<string?> Started = new(Start);

    /// <summary>Why the native library cannot be used, or null if it can.</summary>
    public static string? Failure => Started.Value;

    private static string? Start()
    {
        try
        {
            // The library reads the native environment, which Environment.SetEnvironmentVariable does not change on Unix.
            if (!OperatingSystem.IsWindows())
                _ = SetEnv("ORT_DISABLE_TELEMETRY", "1", overwrite: 0);
            OrtEnv.Instance().DisableTelemetryEvents();
            return null;
        }
        catch (Exception error)
            when (error
                    is TypeInitializationException
                        or DllNotFoundException
                        or EntryPointNotFoundException
            )
        {
            return $"ONNX Runtime's native library for {RuntimeInformation.RuntimeIdentifier} cannot be loaded: {error.GetBaseException().Message.Split('\n')[0]}";
        }
    }

    [UnsupportedOSPlatform("windows")]
    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetEnv(string name, string value, int overwrite);
}
