namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Where in a text file its table is.</summary>
internal sealed record TableLayout
{
    public required TextForm Text { get; init; }

    /// <summary>The table of another format that the text is made of; null of a text file.</summary>
    public IForeignTable? Foreign { get; init; }

    /// <summary>See <see cref="RecordReader"/>.</summary>
    public required char Separator { get; init; }

    /// <summary>Lines to pass over unread: the caller's, and one that names the separator.</summary>
    public required int SkippedLines { get; init; }

    /// <summary>The first line that may hold a row.</summary>
    public required long FirstLine { get; init; }

    /// <summary>The columns' names in the file's order; null where the file has none for a column.</summary>
    public required IReadOnlyList<string?> Names { get; init; }

    /// <summary>Where the columns stand: 1 where the first, of row names, is lacking in the header.</summary>
    public bool HasHeader { get; init; }

    /// <summary>Whether a record whose fields are all empty is a row of missing values. Otherwise it is skipped and counted.</summary>
    public bool KeepsEmptyRows { get; init; }

    /// <summary>Whether the last rows are rows even if they look like totals.</summary>
    public bool KeepsTotals { get; init; }

    /// <summary>Whether quoted strings keep their spelling.</summary>
    public bool IsVerbatim { get; init; }

    /// <summary>Whether the format has explicit records, as Parquet and JSON do, instead of lines that may or may not be rows.</summary>
    public bool HasRecords => Foreign?.Names is not null;

    /// <summary>What was left out or assumed, for people.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
