using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Hosting.Training.Devices;

/// <summary>Checks whether a slot's device can train.</summary>
internal interface IDeviceProbe
{
    /// <summary>Probes a device such as <c>cuda:0</c>. Failures are returned as the result; only cancellation throws.</summary>
    Task<DeviceProbeResult> ProbeAsync(string device, CancellationToken cancellationToken);
}
