namespace OrleansMl.Contracts.Federated;

/// <summary>A request to register a device or renew its registration. The server recognizes a device by the <see cref="Secret"/> in the request.</summary>
public sealed record DeviceRegistration
{
    /// <summary>A secret of 32 random bytes that the device stores. The secret is encoded as base64url without padding, which gives 43 characters.</summary>
    public required string Secret { get; init; }

    /// <summary>
    /// Labels that describe the device, such as <c>platform</c>: <c>android</c>. If the server assigns a label of the same name during enrolment, the server's value is used.
    /// </summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>
    /// Evidence from the device's platform that the app is genuine. The server passes the attestation to the operator's
    /// <c>IDeviceAttestation</c> implementation for verification.
    /// </summary>
    public string? Attestation { get; init; }

    /// <summary>Whether to enrol the device even if it was forgotten. Set it only when the user asks to take part again, never for a renewal.</summary>
    public bool Rejoin { get; init; }
}
