namespace OrleansMl.Core.Serving.Devices;

/// <summary>The scope of a <see cref="DeviceException"/>.</summary>
public enum DeviceFault
{
    /// <summary>The device is missing or lost, so no model can run on it.</summary>
    Unavailable,

    /// <summary>This model failed on the device, for example for lack of memory. It may succeed later.</summary>
    Failed,

    /// <summary>This model needs more than its <see cref="DeviceLoadOptions.MemoryLimit"/>.</summary>
    MemoryLimit,

    /// <summary>This model cannot run on the device as it does on the CPU. Retrying does not help.</summary>
    Unsupported,
}
