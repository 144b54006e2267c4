using OrleansMl.Contracts;

namespace OrleansMl.Core.Datasets;

/// <summary>Rows of a shard, by column.</summary>
/// <param name="Splits">Each row's split: 0 train, 1 validation, 2 test.</param>
/// <param name="Columns">The requested columns, in the requested order.</param>
public sealed record DatasetBatch(int Rows, byte[] Splits, IReadOnlyList<ColumnBatch> Columns)
{
    /// <summary>Each row's starting line (1-based) in its source text file. Null if the source had no lines or the shard does not store them. In a merged shard, 0 for a row that had none.</summary>
    public long[]? Lines { get; init; }

    /// <summary>The name of the file that all of <see cref="Lines"/> refer to.</summary>
    public string? File { get; init; }

    /// <summary>Returns the positions of a split's rows; of all rows for null.</summary>
    /// <exception cref="InvalidInputException">There is no split of that name.</exception>
    public int[] RowsOf(string? split)
    {
        if (split is null)
            return [.. Enumerable.Range(0, Rows)];
        if (!DatasetSplits.TryParse(split, out var wanted))
            throw new InvalidInputException(
                $"split: expected train, validation or test, got '{split}'."
            );
        return [.. Enumerable.Range(0, Rows).Where(row => Splits[row] == wanted)];
    }
}
