namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>
/// Assigns routing keys to the arms of a split by weighted rendezvous hashing: each arm scores −w / ln u, where u in (0, 1) depends only on
/// the key and the arm, and the highest score wins (Schindelhauer and Schomaker, "Weighted distributed hash tables", 2005, the logarithmic
/// method). All silos and clients therefore agree, and changing a weight moves only the keys that the arm gains or loses.
/// </summary>
/// <param name="arms">Keys stick to an arm's name. The weights are positive.</param>
internal sealed class KeyedSplit(IEnumerable<TrafficShare> arms)
{
    /// <summary>The routing key of a request whose rows have different keys. It is rejected as a conflict while keys choose the version.</summary>
    public const string MixedKeys = "oml:mixed-keys";

    private readonly (ulong Hash, double Weight)[] _arms =
    [
        .. arms.Select(arm => (KeyHash.Of(arm.Version), arm.Weight)),
    ];

    public int IndexOf(string key)
    {
        var hash = KeyHash.Of(key);
        var best = double.NegativeInfinity;
        var chosen = 0;
        for (var i = 0; i < _arms.Length; i++)
        {
            var score =
                -_arms[i].Weight / Math.Log(KeyHash.Unit(KeyHash.Mix(hash ^ _arms[i].Hash)));
            if (score > best)
            {
                best = score;
                chosen = i;
            }
        }

        return chosen;
    }
}
