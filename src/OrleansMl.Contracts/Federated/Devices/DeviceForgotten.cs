namespace OrleansMl.Contracts.Federated;

/// <summary>The response to a request to forget a device.</summary>
public sealed record DeviceForgotten
{
    /// <summary>Set if a round in progress could no longer leave out the device's update.</summary>
    public string? Warning { get; init; }
}
