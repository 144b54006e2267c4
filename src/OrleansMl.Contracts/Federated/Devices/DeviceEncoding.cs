namespace OrleansMl.Contracts.Federated;

/// <summary>How a device encodes its update.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DeviceEncoding")]
public sealed record DeviceEncoding
{
    /// <summary>The encoding.</summary>
    [Id(0)]
    public UpdateEncoding Encoding { get; init; }

    /// <summary>The fraction of the update's values that the device sends, above 0 and at most 1.</summary>
    [Id(1)]
    public double Share { get; init; } = 1;

    /// <summary>
    /// A random seed, from 0 to 2⁵³ − 1. With the <see cref="UpdateEncoding.RandomMask"/> encoding, the seed determines which of the
    /// update's values are sent.
    /// </summary>
    [Id(2)]
    public long Seed { get; init; }
}
