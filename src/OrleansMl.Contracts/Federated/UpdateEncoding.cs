namespace OrleansMl.Contracts.Federated;

/// <summary>The encoding of an update.</summary>
public enum UpdateEncoding
{
    /// <summary>All values, with 32 bits each.</summary>
    Float32 = 0,

    /// <summary>8 bits per value, with one scale per 1,024 values.</summary>
    Int8 = 1,

    /// <summary>4 bits per value, with one scale per 1,024 values.</summary>
    Int4 = 2,

    /// <summary>The largest values and their indices.</summary>
    TopK = 3,

    /// <summary>The values at indices derived from the round's seed, which are the same for all devices.</summary>
    RandomMask = 4,
}
