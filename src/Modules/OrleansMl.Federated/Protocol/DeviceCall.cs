using System.Net;
using OrleansMl.Federated.Core.Devices;

namespace OrleansMl.Federated.Protocol;

/// <summary>A request of an admitted device, whether it arrived over HTTP, over gRPC or as a grain call.</summary>
internal readonly record struct DeviceCall(DeviceClaims Device, CancellationToken Aborted)
{
    /// <summary>The device's address, or null if it is behind a backend.</summary>
    public IPAddress? Address { get; init; }

    /// <summary>Closes the device's connection. Null for a grain call, whose body has already arrived.</summary>
    public Action? Disconnect { get; init; }
}
