using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;

namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>
/// The distinct rows of a dataset version as entries, sorted by ID. IDs are hashes, so this is also a random order that stays the
/// same across requests and versions.
/// </summary>
public sealed class RowIndex
{
    private readonly long[] _ids;
    private readonly int[] _positions;
    private readonly short[] _known;
    private readonly byte[] _splits;

    /// <summary>Indexes a version's rows.</summary>
    /// <param name="ids">Each row's ID.</param>
    /// <param name="known">Each row's class in the <c>known_labels</c> column, or -1.</param>
    /// <param name="splits">Each row's split.</param>
    public RowIndex(RowId[] ids, short[] known, byte[] splits)
    {
        _known = known;
        _splits = splits;
        var sorted = Array.ConvertAll(ids, id => id.Value);
        int[] positions = [.. Enumerable.Range(0, sorted.Length)];
        Array.Sort(sorted, positions);

        var count = 0;
        for (var i = 0; i < sorted.Length; i++)
        {
            if (count == 0 || sorted[i] != sorted[count - 1])
            {
                sorted[count] = sorted[i];
                positions[count++] = positions[i];
            }
            else if (Rank(positions[i]).CompareTo(Rank(positions[count - 1])) < 0)
                positions[count - 1] = positions[i];
        }
        _ids = sorted[..count];
        _positions = positions[..count];
    }

    /// <summary>The number of entries.</summary>
    public int Count => _ids.Length;

    /// <summary>Returns a row's entry; a negative number if the version has no such row.</summary>
    public int Find(RowId id) => Array.BinarySearch(_ids, id.Value);

    /// <summary>Returns an entry's ID.</summary>
    public RowId IdOf(int entry) => new(_ids[entry]);

    /// <summary>Returns the position of an entry's row in the version.</summary>
    public int PositionOf(int entry) => _positions[entry];

    /// <summary>Returns an entry's class in the <c>known_labels</c> column, or -1.</summary>
    public short KnownOf(int entry) => _known[_positions[entry]];

    /// <summary>Returns whether an entry's row is in the test split.</summary>
    public bool IsTest(int entry) => _splits[_positions[entry]] == DatasetSplits.Test;

    // Of rows with the same ID, one with a known label represents them, and then a test row, which must not be chosen actively.
    private (bool, bool, int) Rank(int position) =>
        (_known[position] < 0, _splits[position] != DatasetSplits.Test, position);
}
