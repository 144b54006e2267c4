using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Datasets;

/// <summary>Options for parsing a table. Any option that is left null, except <see cref="Encoding"/>, is detected from the file.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TableOptions")]
public sealed record TableOptions
{
    /// <summary>
    /// The encoding of text without a byte order mark, such as <c>windows-1252</c> or <c>utf-16</c>. The default is UTF-8. A dataset
    /// remembers the encoding, and applies it to the files of later appends, syncs and flows that are not UTF-8.
    /// </summary>
    [Id(0)]
    public string? Encoding { get; init; }

    /// <summary>
    /// The field separator, given as one character or by name. The separator names are <c>comma</c>, <c>semicolon</c>, <c>tab</c>,
    /// <c>pipe</c>, <c>space</c> (any number of spaces) and <c>none</c>.
    /// </summary>
    [Id(1)]
    public string? Separator { get; init; }

    /// <summary>The decimal separator: <c>.</c> or <c>,</c>.</summary>
    [Id(2)]
    public string? DecimalMark { get; init; }

    /// <summary>The order of day, month and year in dates such as 03/04/2025: <c>dmy</c> or <c>mdy</c>.</summary>
    [Id(3)]
    public string? DateOrder { get; init; }

    /// <summary>
    /// The latest year that a two-digit year can mean, from 1900 to 2199: with 2029, <c>15/01/45</c> is in 1945. A birth date is never in a
    /// future year. A dataset remembers the value.
    /// </summary>
    [Id(11)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? LastYear { get; init; }

    /// <summary>Whether the file has a header line.</summary>
    [Id(4)]
    public bool? Header { get; init; }

    /// <summary>
    /// The column names, in file order. If you set column names, the file is assumed to have no header line. To replace the names in an
    /// existing header line, also set <see cref="Header"/> to true.
    /// </summary>
    [Id(5)]
    public IReadOnlyList<string>? Names { get; init; }

    /// <summary>The number of lines to skip before the header.</summary>
    [Id(6)]
    public int? SkipLines { get; init; }

    /// <summary>
    /// Additional strings that mark a missing value in any column. The default markers, such as <c>NA</c>, <c>N/A</c>, <c>NULL</c> and
    /// <c>-</c>, apply to number, date and boolean columns. Text columns recognize fewer markers by default, because such strings can be valid text.
    /// </summary>
    [Id(7)]
    public IReadOnlyList<string>? Missing { get; init; }

    /// <summary>
    /// Whether missing-value markers such as <c>NA</c> are kept as ordinary values in text columns. If true, a text cell is missing only if it is
    /// empty or listed in <see cref="Missing"/>. By default, only <c>NA</c> is kept, and only among codes such as those of countries.
    /// </summary>
    [Id(9)]
    public bool? KeepWords { get; init; }

    /// <summary>The name of the workbook sheet to import.</summary>
    [Id(8)]
    public string? Sheet { get; init; }

    /// <summary>
    /// For an import: numeric columns, or ranges such as <c>Oslo..Rome</c>, that become rows. The column <c>series</c> then holds their
    /// names, and <c>value</c> their values. Appends are unpivoted too.
    /// </summary>
    [Id(10)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Unpivot { get; init; }
}
