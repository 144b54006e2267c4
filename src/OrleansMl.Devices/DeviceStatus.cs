namespace OrleansMl.Devices;

/// <summary>A device's stored state.</summary>
public sealed record DeviceStatus
{
    /// <summary>The version that predicts. Null if the device has none yet, or if the app named a job.</summary>
    public int? Version { get; init; }

    /// <summary>Why the last refresh did not adopt the alias's version, or null if it did.</summary>
    public string? Reason { get; init; }

    /// <summary>Whether the device was forgotten. It stays out until <see cref="Device.EnrolAgainAsync"/>.</summary>
    public bool Forgotten { get; init; }
}
