using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Core.Serving.Devices;

namespace OrleansMl.Engines.Onnx.Serving.Devices;

/// <summary>A GPU, as an execution provider of ONNX Runtime. The process has one instance per device.</summary>
internal abstract class OnnxDevice(string name)
{
    private static readonly ConcurrentDictionary<string, OnnxDevice> Known = new(
        StringComparer.Ordinal
    );

    public string Name => name;

    /// <summary>Whether the device fails every call until the process restarts, so that not even its memory can be freed.</summary>
    public virtual bool IsLost => false;

    /// <summary>Held during a run. Concurrent runs would each need their own activation memory.</summary>
    public virtual Lock RunGate { get; } = new();

    /// <exception cref="DeviceException">The name is not that of a GPU.</exception>
    public static OnnxDevice Of(string name) => Known.GetOrAdd(name, Create);

    /// <summary>Checks the device's libraries and driver, and describes it.</summary>
    /// <exception cref="DeviceException">The device is not available.</exception>
    public abstract string Describe();

    /// <summary>Makes a session run on this device.</summary>
    public abstract void Configure(SessionOptions options, long memoryLimit);

    /// <summary>Returns the lock to hold while a session is created or disposed.</summary>
    public virtual Lock GetLifetimeGate() => new();

    protected DeviceException Unavailable(string reason, Exception? inner = null) =>
        new(DeviceFault.Unavailable, $"The device {name} is not available: {reason}", inner);

    private static OnnxDevice Create(string name)
    {
        if (
            name.Split(':') is not [("cuda" or "webgpu") and var kind, var number]
            || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
        )
            throw new DeviceException(
                DeviceFault.Unavailable,
                $"The device '{name}' is unknown; expected cuda:N or webgpu:N."
            );
        return kind == "cuda" ? new CudaDevice(name, index) : new WebGpuDevice(name, index);
    }
}
