namespace OrleansMl.Contracts.Federated;

/// <summary>An entry in a job's privacy accounting, which covers consecutive rounds with the same noise multiplier and sampling rate.</summary>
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

    /// <summary>
    /// The probability that a round had enough devices only because one particular device was sampled, averaged over the rounds (0 to 1).
    /// When a round depends on one device, sampling does not hide that device's participation and so does not amplify its privacy.
    /// </summary>
    [Id(3)]
    public double UnamplifiedProbability { get; init; }
}
