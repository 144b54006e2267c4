using Microsoft.ML.OnnxRuntime;
using OrleansMl.Engines.Onnx.Serving;

namespace OrleansMl.Engines.Onnx;

/// <summary>Checks that ONNX Runtime can serve on this machine.</summary>
public static class OnnxDiagnostics
{
    /// <summary>Loads the runtime and the configured execution provider, and describes them. Throws if either does not load.</summary>
    public static string Check(OnnxEngineOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        var version = OrtEnv.Instance().GetVersionString();
        if (options.ExecutionProvider == "cpu")
            return $"version {version}, serving on the CPU";

        if (options.ExecutionProvider != "cuda")
            throw new InvalidOperationException(
                $"Onnx:ExecutionProvider: expected cpu or cuda, got {options.ExecutionProvider}."
            );

        using var session = new SessionOptions();
        try
        {
            session.AppendExecutionProvider_CUDA(options.DeviceId);
        }
        catch (EntryPointNotFoundException e)
        {
            throw new InvalidOperationException(
                "Onnx:ExecutionProvider is cuda, but this build's ONNX Runtime has no CUDA support. Build with -p:Accelerator=cuda, or set Onnx:ExecutionProvider to cpu.",
                e
            );
        }
        return $"version {version}, serving on cuda:{options.DeviceId}";
    }
}
