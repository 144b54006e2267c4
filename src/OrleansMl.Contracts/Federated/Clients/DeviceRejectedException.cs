namespace OrleansMl.Contracts.Federated;

/// <summary>The cluster rejected a device's request, with the status and codes of docs/reference/device-protocol.md.</summary>
[GenerateSerializer]
[Alias("oml.DeviceRejectedException")]
public sealed class DeviceRejectedException : Exception
{
    /// <summary>The <see cref="Reason"/> with which every request of a forgotten device is denied.</summary>
    public const string ForgottenReason = "forgotten";

    /// <summary>Creates the exception with an empty message.</summary>
    public DeviceRejectedException() { }

    /// <summary>Creates the exception with a message for the device.</summary>
    public DeviceRejectedException(string message)
        : base(message) { }

    /// <summary>Creates the exception with a message for the device and an inner exception.</summary>
    public DeviceRejectedException(string message, Exception innerException)
        : base(message, innerException) { }

    /// <summary>The HTTP status that a gateway would return, such as 409.</summary>
    [Id(0)]
    public int Status { get; init; }

    /// <summary>The error code, such as <c>round_closed</c> or <c>update_rejected</c>.</summary>
    [Id(1)]
    public string Code { get; init; } = "";

    /// <summary>For a rejected update, one of the <see cref="UpdateRefusals"/>; otherwise a detail of the code, or null.</summary>
    [Id(2)]
    public string? Reason { get; init; }

    /// <summary>How long the device must wait before it checks in again, or null if the cluster does not say.</summary>
    [Id(3)]
    public TimeSpan? RetryAfter { get; init; }
}
