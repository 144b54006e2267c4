namespace OrleansMl.Contracts.Datasets;

/// <summary>Options for parsing a table. A property that is null is detected automatically.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TableOptions")]
public sealed record TableOptions
{
    /// <summary>The name of the text encoding: <c>utf-8</c>, <c>utf-16</c>, <c>windows-1252</c>, …</summary>
    [Id(0)]
    public string? Encoding { get; init; }

    /// <summary>The field separator: one character, or <c>comma</c>, <c>semicolon</c>, <c>tab</c>, <c>pipe</c>, <c>space</c> (any number of spaces) or <c>none</c>.</summary>
    [Id(1)]
    public string? Separator { get; init; }

    /// <summary>The decimal separator: <c>.</c> or <c>,</c>.</summary>
    [Id(2)]
    public string? DecimalMark { get; init; }

    /// <summary>The order of day, month and year in dates such as 03/04/2025: <c>dmy</c> or <c>mdy</c>.</summary>
    [Id(3)]
    public string? DateOrder { get; init; }

    /// <summary>Whether the file has a header line.</summary>
    [Id(4)]
    public bool? Header { get; init; }

    /// <summary>The column names, in file order. If you set names, the file is assumed to have no header line. To replace the names in an existing header line, also set <see cref="Header"/> to true.</summary>
    [Id(5)]
    public IReadOnlyList<string>? Names { get; init; }

    /// <summary>The number of lines to skip before the header.</summary>
    [Id(6)]
    public int? SkipLines { get; init; }

    /// <summary>Additional missing-value markers for every column. The default markers (<c>NA</c>, <c>N/A</c>, <c>NULL</c>, <c>-</c>, …) apply to numbers, dates and booleans; the least ambiguous ones also apply to strings.</summary>
    [Id(7)]
    public IReadOnlyList<string>? Missing { get; init; }

    /// <summary>If true, markers such as <c>NA</c> are ordinary values in text columns (<c>NA</c> may mean Namibia). A text cell is then missing only if it is empty or listed in <see cref="Missing"/>.</summary>
    [Id(9)]
    public bool? KeepWords { get; init; }

    /// <summary>The sheet of a workbook, by name.</summary>
    [Id(8)]
    public string? Sheet { get; init; }
}
