namespace OrleansMl.Core.Serving.Traffic;

/// <summary>
/// Chooses a version by weight. Keyed requests use weighted rendezvous hashing: each arm scores −w / ln u, where u in (0, 1) depends only on
/// the key and the arm, and the highest score wins (Schindelhauer and Schomaker, "Weighted distributed hash tables", 2005, the logarithmic
/// method). All processes therefore agree, and changing a weight moves only the requests that the arm gains or loses. Requests without a key
/// are assigned randomly.
/// </summary>
public sealed class WeightedSplit : IArmChooser
{
    private readonly (ulong Hash, double Weight, int Version)[] _shares;
    private readonly double _sum;

    /// <param name="shares">The arms. Keys stick to an arm's name. Weights are non-negative, and at least one is positive.</param>
    public WeightedSplit(IEnumerable<(string Name, double Weight, int Version)> shares)
    {
        _shares =
        [
            .. shares
                .Where(share => share.Weight > 0)
                .Select(share => (KeyHash.Of(share.Name), share.Weight, share.Version)),
        ];
        if (_shares.Length == 0)
            throw new ArgumentException("At least one weight must be above 0.", nameof(shares));
        _sum = _shares.Sum(share => share.Weight);
        Versions = [.. _shares.Select(share => share.Version).Distinct()];
    }

    /// <inheritdoc/>
    public IReadOnlyList<int> Versions { get; }

    /// <inheritdoc/>
    public int Choose(string? key, ITrafficRandom random)
    {
        if (_shares.Length == 1)
            return _shares[0].Version;
        return string.IsNullOrEmpty(key) ? Draw(random) : Bound(KeyHash.Of(key));
    }

    private int Bound(ulong key)
    {
        var best = double.NegativeInfinity;
        var chosen = _shares[0].Version;
        foreach (var (hash, weight, version) in _shares)
        {
            var score = -weight / Math.Log(KeyHash.Unit(KeyHash.Mix(key ^ hash)));
            if (score > best)
            {
                best = score;
                chosen = version;
            }
        }
        return chosen;
    }

    private int Draw(ITrafficRandom random)
    {
        var left = random.NextUnit() * _sum;
        foreach (var (_, weight, version) in _shares)
        {
            left -= weight;
            if (left < 0)
                return version;
        }
        return _shares[^1].Version;
    }
}
