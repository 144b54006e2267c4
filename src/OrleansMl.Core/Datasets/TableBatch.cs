namespace OrleansMl.Core.Datasets;

/// <summary>A batch of a file's rows. The arrays may be oversized; the table owns them and reuses them for the next batch.</summary>
/// <param name="Lines">Each row's starting line, or its row number if the format has no lines. Both are 1-based.</param>
/// <param name="Columns">The requested columns, in the requested order.</param>
/// <param name="Unread">Cells that could not be parsed as the requested kind. They appear as missing in <paramref name="Columns"/>.</param>
public sealed record TableBatch(
    int Rows,
    long[] Lines,
    IReadOnlyList<ColumnBatch> Columns,
    IReadOnlyList<UnreadCell> Unread
);
