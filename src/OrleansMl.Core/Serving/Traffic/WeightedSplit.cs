using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>Chooses a version by weight: by <see cref="KeyedSplit"/> for a request with a key, and otherwise at random.</summary>
public sealed class WeightedSplit : IArmChooser
{
    private readonly (string Name, double Weight, int Version)[] _shares;
    private readonly KeyedSplit _keyed;
    private readonly double _sum;

    /// <param name="shares">The arms. Keys stick to an arm's name. Weights are non-negative, and at least one is positive.</param>
    public WeightedSplit(IEnumerable<(string Name, double Weight, int Version)> shares)
    {
        _shares = [.. shares.Where(share => share.Weight > 0)];
        if (_shares.Length == 0)
            throw new ArgumentException("At least one weight must be above 0.", nameof(shares));
        _sum = _shares.Sum(share => share.Weight);
        Versions = [.. _shares.Select(share => share.Version).Distinct()];
        Arms = _shares
            .Select(share => new TrafficShare { Version = share.Name, Weight = share.Weight })
            .ToArray();
        _keyed = new(Arms);
    }

    /// <summary>The arms that get requests, by their names.</summary>
    public IReadOnlyList<TrafficShare> Arms { get; }

    /// <inheritdoc/>
    public IReadOnlyList<int> Versions { get; }

    /// <inheritdoc/>
    public int Choose(string? key, ITrafficRandom random)
    {
        if (_shares.Length == 1)
            return _shares[0].Version;
        return string.IsNullOrEmpty(key) ? Draw(random) : _shares[_keyed.IndexOf(key)].Version;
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
