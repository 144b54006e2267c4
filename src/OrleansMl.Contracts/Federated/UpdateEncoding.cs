namespace OrleansMl.Contracts.Federated;

/// <summary>The encoding of an update.</summary>
public enum UpdateEncoding
{
    /// <summary>The device sends every value of its update as a 32-bit float.</summary>
    Float32 = 0,

    /// <summary>The device quantizes its update to 8 bits per value, with one scale factor per 1,024 values.</summary>
    Int8 = 1,

    /// <summary>The device quantizes its update to 4 bits per value, with one scale factor per 1,024 values.</summary>
    Int4 = 2,

    /// <summary>The device sends only the largest values of its update (by magnitude), together with their indices.</summary>
    TopK = 3,

    /// <summary>
    /// The device sends only a random subset of its update's values. All devices pick the same indices, because they share the round's random seed.
    /// </summary>
    RandomMask = 4,
}
