namespace OrleansMl.Updates.Noise;

/// <summary>
/// The randomness source for noise, masks and secret shares. Deliberately internal, so that external code cannot inject a reproducible source.
/// Only the test assembly has a seeded one.
/// </summary>
internal interface IRandomBytes
{
    /// <summary>Fills all of <paramref name="bytes"/> with independent, uniform bytes. Safe for several threads.</summary>
    void Fill(Span<byte> bytes);
}
