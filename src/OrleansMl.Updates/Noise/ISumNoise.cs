namespace OrleansMl.Updates.Noise;

/// <summary>Adds noise that hides individual updates in a round's sums. Called concurrently, once per window.</summary>
public interface ISumNoise
{
    /// <summary>Adds noise to sums before anything is computed from them.</summary>
    /// <param name="sums">A window of all updates' sums, in units of the round's scale.</param>
    void Add(Span<long> sums);
}
