namespace OrleansMl.Federated.Core;

/// <summary>A silo's observations of a device.</summary>
public sealed record DeviceReport
{
    public required long Device { get; init; }

    /// <summary>Updates rejected for their content, which lower the device's reputation.</summary>
    public int Refusals { get; init; }

    /// <summary>The job's quarantine threshold in rejections within 30 days. 0 disables quarantine.</summary>
    public int QuarantineAfter { get; init; }

    /// <summary>Bytes of weights that the device downloaded.</summary>
    public long BytesDown { get; init; }

    /// <summary>Bytes of updates that the device uploaded.</summary>
    public long BytesUp { get; init; }
}
