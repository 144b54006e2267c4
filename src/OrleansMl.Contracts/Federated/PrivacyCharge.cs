namespace OrleansMl.Contracts.Federated;

/// <summary>An entry in a job's privacy accounting. One entry covers consecutive rounds with the same noise multiplier.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PrivacyCharge")]
public sealed record PrivacyCharge
{
    /// <summary>The standard deviation of the noise, as a multiple of the clipping norm.</summary>
    [Id(0)]
    public required double Noise { get; init; }

    /// <summary>The probability that a device is assumed to be in a round. It is always 1, because sampling is not secret.</summary>
    [Id(1)]
    public required double Rate { get; init; }

    /// <summary>The number of rounds.</summary>
    [Id(2)]
    public required long Rounds { get; init; }

    /// <summary>The probability that a device loses the amplification of <see cref="Rate"/>. It is always 0, because none is claimed.</summary>
    [Id(3)]
    public double UnamplifiedProbability { get; init; }

    /// <summary>
    /// For rounds with correlated noise, one device's largest influence on all of them together, as a multiple of the clipping norm. Null
    /// for rounds with independent noise.
    /// </summary>
    [Id(4)]
    public double? Sensitivity { get; init; }
}
