using OrleansMl.Contracts;

namespace OrleansMl.Core.Datasets;

/// <summary>Rows of a shard, by column.</summary>
/// <param name="Rows">How many.</param>
/// <param name="Splits">Each row's split: 0 train, 1 validation, 2 test.</param>
/// <param name="Columns">The asked columns, in the asked order.</param>
public sealed record DatasetBatch(int Rows, byte[] Splits, IReadOnlyList<ColumnBatch> Columns)
{
    /// <summary>Each row's first line in the text file that it came from, from 1; null where rows had no lines, or the shard keeps none.</summary>
    public long[]? Lines { get; init; }

    /// <summary>The name of the file that <see cref="Lines"/> are of, the same for all these rows.</summary>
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
