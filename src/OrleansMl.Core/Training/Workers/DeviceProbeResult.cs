namespace OrleansMl.Core.Training.Workers;

/// <summary>The result of checking one training device.</summary>
/// <param name="Device">The device, such as <c>cuda:0</c>.</param>
/// <param name="Error">Why the device cannot train, or null if it can.</param>
public sealed record DeviceProbeResult(string Device, string? Error)
{
    /// <summary>Whether the device can train.</summary>
    public bool IsAvailable => Error is null;
}
