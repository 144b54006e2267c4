namespace OrleansMl.Contracts.Federated;

/// <summary>A request to publish an alias to all devices of the model's project.</summary>
public sealed record PublicationRequest
{
    /// <summary>A version that some devices get instead of the alias's, until the alias moves. Null ends such a staged rollout.</summary>
    public int? Canary { get; init; }

    /// <summary>The fraction of the devices that get <see cref="Canary"/>, above 0 and at most 1.</summary>
    public double? Fraction { get; init; }
}
