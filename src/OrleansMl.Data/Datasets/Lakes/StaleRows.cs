using OrleansMl.Core.Datasets.Lakes;

namespace OrleansMl.Data.Datasets.Lakes;

/// <summary>A multiset of row hashes that remembers which file took each row. It needs 20 bytes per row.</summary>
internal sealed class StaleRows
{
    private readonly ulong[] _hashes;
    private readonly int[] _rows;
    private readonly int[] _taken;

    /// <param name="hashes">In row order; sorted in place.</param>
    public StaleRows(ulong[] hashes)
    {
        _hashes = hashes;
        _rows = [.. Enumerable.Range(0, hashes.Length)];
        _taken = new int[hashes.Length];
        Files = new int[hashes.Length];
        Array.Fill(Files, RowMatch.Gone);
        Array.Sort(_hashes, _rows);

        // Equal rows are taken in their order, which keeps neighbors in the same file.
        for (int start = 0, end = 1; start < hashes.Length; end++)
        {
            if (end < hashes.Length && hashes[end] == hashes[start])
                continue;
            Array.Sort(_rows, start, end - start);
            start = end;
        }
    }

    /// <inheritdoc cref="RowMatch.Files"/>
    public int[] Files { get; }

    /// <summary>Assigns the next row with a hash to a file; false if none is left.</summary>
    public bool TryTake(ulong hash, int file)
    {
        var first = FindFirst(hash);
        var next = first < _hashes.Length ? first + _taken[first] : first;
        if (next == _hashes.Length || _hashes[next] != hash)
            return false;

        _taken[first]++;
        Files[_rows[next]] = file;
        return true;
    }

    private int FindFirst(ulong hash)
    {
        var low = 0;
        var high = _hashes.Length;
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            if (_hashes[middle] < hash)
                low = middle + 1;
            else
                high = middle;
        }
        return low;
    }
}
