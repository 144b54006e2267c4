using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Explanations.Perturbation;

/// <summary>Generates seeded permutations of players.</summary>
internal sealed class PermutationSource
{
    private readonly int[] _order;
    private ulong _state;

    public PermutationSource(int players, long seed)
    {
        _order = [.. Enumerable.Range(0, players)];
        _state = SplitMix64.Hash((ulong)seed);
    }

    /// <summary>Returns the next permutation. The array is reused.</summary>
    public int[] Next()
    {
        // Fisher-Yates shuffle; the modulo bias is below 2^-53 for this few players.
        for (var i = _order.Length - 1; i > 0; i--)
        {
            _state = SplitMix64.Hash(_state);
            var j = (int)(_state % (ulong)(i + 1));
            (_order[i], _order[j]) = (_order[j], _order[i]);
        }
        return _order;
    }

    /// <summary>Reverses the last permutation.</summary>
    public int[] Reverse()
    {
        Array.Reverse(_order);
        return _order;
    }
}
