namespace OrleansMl.Core.Serving.Devices;

/// <summary>A GPU could not load or run a model, through no fault of the caller's inputs.</summary>
/// <param name="fault">The scope of the problem.</param>
/// <param name="message">The device and the reason.</param>
/// <param name="innerException">The native library's error, if any.</param>
public sealed class DeviceException(
    DeviceFault fault,
    string message,
    Exception? innerException = null
) : Exception(message, innerException)
{
    public DeviceFault Fault => fault;

    /// <summary>With <see cref="DeviceFault.MemoryLimit"/>, the size of the allocation that failed; 0 if it is unknown.</summary>
    public long RequestedBytes { get; init; }
}
