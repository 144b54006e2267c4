namespace OrleansMl.Core.Serving.Devices;

/// <summary>A model on a GPU, whose outputs matched the CPU's. A run throws <see cref="DeviceException"/> if the device fails.</summary>
public interface IDeviceSession : IInferenceSession
{
    /// <summary>The number of graph nodes that the device leaves to the CPU, by operator type.</summary>
    IReadOnlyDictionary<string, int> CpuNodes { get; }

    /// <summary>The largest difference from the CPU's outputs, as measured by <see cref="DeviceParity"/>.</summary>
    double Difference { get; }
}
