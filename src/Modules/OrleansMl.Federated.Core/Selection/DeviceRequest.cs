using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Devices;

namespace OrleansMl.Federated.Core.Selection;

/// <summary>A device's request for a task.</summary>
/// <param name="Job">The requested job, or null for any.</param>
public readonly record struct DeviceRequest(
    DeviceClaims Device,
    string? Job,
    DeviceCapabilities Capabilities
)
{
    /// <summary>The memory that the device can spend on a training graph, or null for no limit.</summary>
    public long? MemoryBytes { get; init; }

    /// <summary>The ONNX operators that the device's runtime has, or null if it has all of them.</summary>
    public IReadOnlySet<string>? Operators { get; init; }

    /// <summary>Whether the device waits for tasks on an open connection, instead of sleeping between check-ins.</summary>
    public bool IsConnected { get; init; }

    /// <summary>Why the device cannot train, or null if it can.</summary>
    public DeviceDecline? Declined { get; init; }
}
