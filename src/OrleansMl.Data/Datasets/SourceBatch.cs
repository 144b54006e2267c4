using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets;

/// <summary>A batch of source rows. The source reuses the arrays for the next batch, and they may be longer than the row count.</summary>
/// <param name="Columns">The schema's columns, in its order.</param>
/// <param name="GivenSplit">The split that the rows' file specifies; null if the policy decides.</param>
internal sealed record SourceBatch(
    int Rows,
    IReadOnlyList<ColumnBatch> Columns,
    byte? GivenSplit = null
)
{
    /// <summary>Each row's one-based starting line; null if rows have no lines. Reused like <see cref="Columns"/>.</summary>
    public long[]? Lines { get; init; }

    /// <summary>The source file's name.</summary>
    public string? File { get; init; }

    /// <summary>The source file, if it is synced or belongs to a Delta Lake table.</summary>
    public DatasetSourceFile? Origin { get; init; }
}
