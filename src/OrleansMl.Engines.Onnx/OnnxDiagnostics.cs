using Microsoft.ML.OnnxRuntime;
using OrleansMl.Core.Serving.Acceleration;
using OrleansMl.Engines.Onnx.Serving;
using OrleansMl.Engines.Onnx.Serving.Acceleration;

namespace OrleansMl.Engines.Onnx;

/// <summary>Checks that ONNX Runtime can serve on this machine.</summary>
public static class OnnxDiagnostics
{
    /// <summary>Loads the runtime and describes it. Throws if it does not load.</summary>
    public static string Check(OnnxEngineOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return options.ExecutionProvider is "cpu" or "cuda"
            ? $"version {OrtEnv.Instance().GetVersionString()}"
            : throw new InvalidOperationException(
                $"Onnx:ExecutionProvider: expected cpu or cuda, got {options.ExecutionProvider}."
            );
    }

    /// <inheritdoc cref="IAcceleratorEngine.Describe"/>
    public static string DescribeDevice(string device) => OnnxAccelerator.Of(device).Describe();

    /// <inheritdoc cref="IAcceleratorEngine.Describe"/>
    public static string CheckDevice(string device) =>
        $"{DescribeDevice(device)}; its libraries load";
}
