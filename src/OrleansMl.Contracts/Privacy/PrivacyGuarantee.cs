namespace OrleansMl.Contracts.Privacy;

/// <summary>The (ε, δ)-differential privacy guarantee of a model, which limits how much any single row can influence its files and metrics.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PrivacyGuarantee")]
public sealed record PrivacyGuarantee
{
    /// <summary>The upper bound on the privacy loss.</summary>
    [Id(0)]
    public required double Epsilon { get; init; }

    /// <summary>The probability δ that the privacy loss exceeds <see cref="Epsilon"/>.</summary>
    [Id(1)]
    public required double Delta { get; init; }

    /// <summary>The standard deviation of the noise added in each training step, as a multiple of <see cref="ClipNorm"/>.</summary>
    [Id(2)]
    public required double NoiseMultiplier { get; init; }

    /// <summary>The probability that a given row is sampled for a training step.</summary>
    [Id(3)]
    public required double SamplingRate { get; init; }

    /// <summary>The number of optimizer steps.</summary>
    [Id(4)]
    public required long Steps { get; init; }

    /// <summary>The L2 norm to which each row's gradient is clipped.</summary>
    [Id(5)]
    public required double ClipNorm { get; init; }

    /// <summary>
    /// Short descriptions of what the run treated as public, which the privacy guarantee does not cover.
    /// </summary>
    [Id(6)]
    public IReadOnlyList<string> NotCovered { get; init; } = [];

    /// <summary>
    /// The approximate number of training rows, from which the steps and the sampling rate follow. A private dataset declares it. For
    /// any other dataset, it is a noisy count within <see cref="Epsilon"/>. Null if it was not recorded.
    /// </summary>
    [Id(7)]
    public long? Rows { get; init; }
}
