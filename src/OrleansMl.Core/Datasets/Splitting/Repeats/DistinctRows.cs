using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Datasets.Splitting.Repeats;

/// <summary>
/// A table's distinct rows with their counts. Of a large table it holds a sample, which includes a row in proportion to its count and does
/// not depend on the rows' order. Not thread-safe.
/// </summary>
public sealed class DistinctRows
{
    private const int MinRows = 100;
    private const int MaxRows = 100_000;
    private const int MaxCells = 1_000_000;

    private readonly OccurrenceCounter _counter;
    private readonly double _rate;

    /// <param name="counter">The counts of all rows that will be added.</param>
    public DistinctRows(OccurrenceCounter counter, int columns)
    {
        ArgumentNullException.ThrowIfNull(counter);
        _counter = counter;
        var capacity = Math.Clamp(MaxCells / Math.Max(1, columns), MinRows, MaxRows);
        _rate = counter.DistinctRows <= capacity ? 1 : (double)capacity / counter.Rows;
    }

    /// <summary>Each row's index in the lists, by its hash.</summary>
    internal Dictionary<ulong, int> Indices { get; } = [];

    internal List<ulong[]> Cells { get; } = [];

    internal List<long> Counts { get; } = [];

    /// <summary>The number of distinct rows that each row represents.</summary>
    internal List<double> Weights { get; } = [];

    /// <param name="readCells">Returns a hash for each cell of a row.</param>
    public void Add(ulong[] hashes, Func<int, ulong[]> readCells)
    {
        ArgumentNullException.ThrowIfNull(hashes);
        ArgumentNullException.ThrowIfNull(readCells);
        for (var row = 0; row < hashes.Length; row++)
            Add(hashes[row], row, readCells);
    }

    private void Add(ulong hash, int row, Func<int, ulong[]> readCells)
    {
        if (Indices.TryGetValue(hash, out var index))
        {
            Counts[index]++;
            return;
        }

        var probability = Math.Min(1, _rate * _counter.CountOf(hash));
        if (SplitMix64.ToUnit(SplitMix64.Hash(hash)) >= probability)
            return;

        Indices.Add(hash, Cells.Count);
        Cells.Add(readCells(row));
        Counts.Add(1);
        Weights.Add(1 / probability);
    }
}
