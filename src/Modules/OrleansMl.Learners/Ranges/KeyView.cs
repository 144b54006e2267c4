using OrleansMl.Learners.Keys;

namespace OrleansMl.Learners.Ranges;

/// <summary>A copy of a key's state, from the silo that owns it.</summary>
/// <param name="Version">The shared version that the state belongs to; null for a detector.</param>
/// <param name="State">The serialized <see cref="KeyState"/>; null if only the correction was requested.</param>
/// <param name="Behind">The number of events that the partition has yet to replay, which the state may lack.</param>
[GenerateSerializer, Immutable]
[Alias("oml.KeyView")]
internal sealed record KeyView(int? Version, long Events, byte[]? State, long Behind)
{
    /// <summary>The parts of the <see cref="KeyCorrection"/>, in its order; null for a detector or an unknown key.</summary>
    [Id(0)]
    public double[][]? Correction { get; init; }

    /// <summary>The versions that serve rows with other inputs.</summary>
    [Id(1)]
    public int[]? OtherVersions { get; init; }

    /// <summary>Whether the correction is added to the logarithm of the shared prediction.</summary>
    [Id(2)]
    public bool IsLog { get; init; }

    /// <summary>Whether a corrected number is at least 0.</summary>
    [Id(3)]
    public bool IsNonNegative { get; init; }
}
