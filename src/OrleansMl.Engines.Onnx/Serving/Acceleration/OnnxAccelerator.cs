using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Core.Serving.Acceleration;

namespace OrleansMl.Engines.Onnx.Serving.Acceleration;

/// <summary>A GPU, as an execution provider of ONNX Runtime. The process has one instance per accelerator.</summary>
internal abstract class OnnxAccelerator(string name)
{
    private static readonly ConcurrentDictionary<string, OnnxAccelerator> Known = new(
        StringComparer.Ordinal
    );

    public string Name => name;

    /// <summary>Whether the accelerator fails every call until the process restarts, so that not even its memory can be freed.</summary>
    public virtual bool IsLost => false;

    /// <summary>Held during a run. Concurrent runs would each need their own activation memory.</summary>
    public virtual Lock RunGate { get; } = new();

    /// <exception cref="AcceleratorException">The name is not that of a GPU.</exception>
    public static OnnxAccelerator Of(string name) => Known.GetOrAdd(name, Create);

    /// <summary>Checks the accelerator's libraries and driver, and describes it.</summary>
    /// <exception cref="AcceleratorException">The accelerator is not available.</exception>
    public abstract string Describe();

    /// <summary>Makes a session run on this accelerator.</summary>
    public abstract void Configure(SessionOptions options, long memoryLimit);

    /// <summary>Returns the lock to hold while a session is created or disposed.</summary>
    public virtual Lock GetLifetimeGate() => new();

    protected AcceleratorException Unavailable(string reason, Exception? inner = null) =>
        new(AcceleratorFault.Unavailable, $"The device {name} is not available: {reason}", inner);

    private static OnnxAccelerator Create(string name)
    {
        if (
            name.Split(':') is not [("cuda" or "webgpu") and var kind, var number]
            || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
        )
            throw new AcceleratorException(
                AcceleratorFault.Unavailable,
                $"The device '{name}' is unknown; expected cuda:N or webgpu:N."
            );
        return kind == "cuda"
            ? new CudaAccelerator(name, index)
            : new WebGpuAccelerator(name, index);
    }
}
