namespace OrleansMl.Contracts.Reports;

/// <summary>A table of a report.</summary>
public sealed record ReportTable
{
    /// <summary>The name within its section, in snake case.</summary>
    public required string Name { get; init; }

    /// <summary>The heading.</summary>
    public required string Title { get; init; }

    /// <summary>How to read the table; may be empty.</summary>
    public string Description { get; init; } = "";

    /// <summary>The column headings.</summary>
    public required IReadOnlyList<string> Columns { get; init; }

    /// <summary>The rows, each with one cell per column.</summary>
    public required IReadOnlyList<IReadOnlyList<ReportCell>> Rows { get; init; }
}
