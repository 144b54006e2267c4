using Microsoft.ML.OnnxRuntime;
using OrleansMl.Core.Serving.Acceleration;
using OrleansMl.Engines.Onnx.Serving.Acceleration;

namespace OrleansMl.Engines.Onnx;

/// <summary>Checks that ONNX Runtime can serve on this machine.</summary>
public static class OnnxDiagnostics
{
    /// <summary>Loads the runtime and describes it. Throws if it does not load.</summary>
    public static string Check() => $"version {OrtEnv.Instance().GetVersionString()}";

    /// <inheritdoc cref="IAcceleratorEngine.Describe"/>
    public static string DescribeDevice(string device) => OnnxAccelerator.Of(device).Describe();

    /// <inheritdoc cref="IAcceleratorEngine.Describe"/>
    public static string CheckDevice(string device) =>
        $"{DescribeDevice(device)}; its libraries load";
}
