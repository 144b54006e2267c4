namespace OrleansMl.Contracts.Federated;

/// <summary>Consecutive rounds with the same noise multiplier and sampling rate.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PrivacyCharge")]
public sealed record PrivacyCharge
{
    /// <summary>The standard deviation of the noise, as a multiple of the clipping norm.</summary>
    [Id(0)]
    public required double Noise { get; init; }

    /// <summary>The sampling probability of each device, above 0 and at most 1.</summary>
    [Id(1)]
    public required double Rate { get; init; }

    /// <summary>The number of rounds.</summary>
    [Id(2)]
    public required long Rounds { get; init; }

    /// <summary>The mean probability, from 0 to 1, that a round needed a given device to reach its quorum, so that sampling did not hide the device.</summary>
    [Id(3)]
    public double UnamplifiedProbability { get; init; }
}
