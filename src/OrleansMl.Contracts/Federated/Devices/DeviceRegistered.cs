namespace OrleansMl.Contracts.Federated;

/// <summary>A registered device.</summary>
public sealed record DeviceRegistered
{
    /// <summary>The device's ID.</summary>
    public required long Device { get; init; }

    /// <summary>The bearer token for the device's subsequent requests.</summary>
    public required string Token { get; init; }

    /// <summary>The time at which the device's token expires. Registering the device again renews the token.</summary>
    public required DateTimeOffset ExpiresAt { get; init; }
}
