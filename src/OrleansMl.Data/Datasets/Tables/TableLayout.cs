using OrleansMl.Core.Parsing;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>The position and format of a table in a text file.</summary>
internal sealed record TableLayout
{
    public required FileEncoding Text { get; init; }

    /// <summary>The table that the text was converted from; null for a text file.</summary>
    public IForeignTable? Foreign { get; init; }

    /// <summary>See <see cref="RecordReader"/>.</summary>
    public required char Separator { get; init; }

    /// <inheritdoc cref="RecordReader.IgnoresQuotes"/>
    public bool IgnoresQuotes { get; init; }

    /// <summary>The lines to skip: those requested by the caller, plus a separator directive.</summary>
    public required int SkippedLines { get; init; }

    /// <summary>The first line that may hold a row.</summary>
    public required long FirstLine { get; init; }

    /// <summary>The column names in file order; null for an unnamed column.</summary>
    public required IReadOnlyList<string?> Names { get; init; }

    public bool HasHeader { get; init; }

    /// <summary>The cells of a header line; empty if there is none, or if a value could not be told from it.</summary>
    public IReadOnlyList<string> Header { get; init; } = [];

    /// <summary>Whether a record whose fields are all empty is a row of missing values. Otherwise it is skipped and counted.</summary>
    public bool KeepsEmptyRows { get; init; }

    /// <summary>Whether the last rows are rows even if they look like totals.</summary>
    public bool KeepsTotals { get; init; }

    /// <summary>Whether quoted strings keep their spelling.</summary>
    public bool IsVerbatim { get; init; }

    /// <summary>Whether the format has explicit records, as Parquet and JSON do, instead of lines that may or may not be rows.</summary>
    public bool HasRecords => Foreign?.Names is not null;

    /// <summary>Notes for the user about anything skipped or assumed.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
