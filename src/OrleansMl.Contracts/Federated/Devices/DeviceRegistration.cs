namespace OrleansMl.Contracts.Federated;

/// <summary>A request to register a device or renew its registration. The secret identifies the device.</summary>
public sealed record DeviceRegistration
{
    /// <summary>32 random bytes that the device keeps, base64url without padding: 43 characters.</summary>
    public required string Secret { get; init; }

    /// <summary>Labels that describe the device, such as <c>platform</c>: <c>android</c>. The enrolment's labels take precedence.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The platform's attestation of the app, for the operator's <c>IDeviceAttestation</c>.</summary>
    public string? Attestation { get; init; }
}
