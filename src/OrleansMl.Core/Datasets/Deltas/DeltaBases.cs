using System.Numerics;

namespace OrleansMl.Core.Datasets.Deltas;

/// <summary>
/// Chooses the version that a manifest is stored relative to. Version numbers form aligned blocks of 1, 16, 256 and so on. The first
/// version of a block is based on the first version of the preceding block, so a chain has at most 15 links per block size.
/// </summary>
/// <remarks>Stored data depends on this rule: it is the only record of which versions depend on another.</remarks>
/// <param name="versions">The dataset's stored versions, including those in the trash.</param>
public sealed class DeltaBases(IEnumerable<int> versions)
{
    private const int BitsPerLevel = 4;
    private const int VersionBits = 31;

    private readonly int[] _versions = [.. versions];

    /// <summary>Returns the base for a version, or null if there is no earlier version.</summary>
    public int? BaseOf(int version)
    {
        var previous = _versions.Where(each => each < version).DefaultIfEmpty().Max();
        if (previous == 0)
            return null;

        var level = BitOperations.Log2((uint)(previous ^ version)) / BitsPerLevel;
        var blockSize = 1 << (level * BitsPerLevel);
        return FirstFrom(previous - (previous % blockSize));
    }

    /// <summary>Returns every version that can be based on a version, which need not be stored any more. The result may repeat one.</summary>
    public IEnumerable<int> FindPossibleDependents(int version)
    {
        for (var bits = 0; bits < VersionBits; bits += BitsPerLevel)
        {
            var nextBlock = ((version >> bits) + 1L) << bits;
            if (FirstFrom(nextBlock) is not { } first)
                yield break;
            yield return first;
        }
    }

    private int? FirstFrom(long start) =>
        _versions.Where(each => each >= start).Min(each => (int?)each);
}
