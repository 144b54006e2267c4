using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Calendars;
using OrleansMl.Data.Datasets.Tables.Cells;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>How the cells of a column are read.</summary>
internal sealed record ColumnReading
{
    public required ColumnKind Kind { get; init; }

    /// <summary>Whether the caller or the version being appended to fixed the kind. If so, any mismatching cell is rejected.</summary>
    public bool IsSet { get; init; }

    /// <summary>Whether the column is skipped because it is unnamed and empty, or holds row numbers.</summary>
    public bool IsLeftOut { get; init; }

    /// <summary>Whether the column is dropped, pseudonymized or redacted, so that no note may quote its cells.</summary>
    public bool IsProtected { get; init; }

    /// <summary>Whether strings are stored exactly as they are written. Otherwise they are <see cref="Core.Datasets.Normalization.PlainText"/>.</summary>
    public bool IsExact { get; init; }

    /// <summary>Whether the spaces around an unquoted string belong to it.</summary>
    public bool KeepsSpaces { get; init; }

    /// <summary>Whether a numeric column takes true and false, as a model's input does.</summary>
    public bool AcceptsBooleans { get; init; }

    /// <summary>The decimal mark.</summary>
    public char Mark { get; init; } = NumberText.Point;

    /// <summary>Whether the file or the caller established the decimal mark. If not, no number has had one yet.</summary>
    public bool IsMarkSettled { get; init; }

    /// <summary>The numbers' percent or currency sign.</summary>
    public string? Sign { get; init; }

    /// <summary>Whether the caller declared the kind, and so chose to read numbers with and without a percent sign or unit alike.</summary>
    public bool IsDeclared { get; init; }

    /// <summary>Whether the column's name announces codes, of which 1.1 and 1.10 are two.</summary>
    public bool MayHoldDottedCodes { get; init; }

    /// <summary>Whether NA is a value of this text column.</summary>
    public bool KeepsNa { get; init; }

    /// <summary>Whether the apostrophes that escape formulas are removed.</summary>
    public bool RemovesGuards { get; init; }

    /// <summary>The latest year that a two-digit year can mean.</summary>
    public int LastYear { get; init; }

    /// <summary>The latest year that a two-digit year may be taken for. A later one calls for inspecting all rows.</summary>
    public int LastSettledYear { get; init; }

    /// <summary>Whether a value such as +447700900123 is known to be a number instead of a phone number.</summary>
    public bool HasSignedNumbers { get; init; }

    /// <summary>Whether the version being appended to fixed the kind, so that the caller has not chosen to read codes as numbers.</summary>
    public bool IsInherited { get; init; }

    /// <summary>The unit into which numbers that have one are converted.</summary>
    public string? Unit { get; init; }

    /// <summary>Whether dates have the day before the month.</summary>
    public bool IsDayFirst { get; init; }

    /// <summary>Whether the date order is established. If not, no date has needed it yet.</summary>
    public bool IsOrderSettled { get; init; }

    /// <summary>The notation of a date column that holds periods, such as 2024-03.</summary>
    public TimeNotation? Periods { get; init; }

    /// <summary>The offset from UTC of the first rows, if a date with another one calls for inspecting all rows.</summary>
    public long? UtcOffset { get; init; }

    /// <summary>The words for false and true, as the file spells them; empty: <c>false</c> and <c>true</c>.</summary>
    public IReadOnlyList<string> TruthWords { get; init; } = [];

    /// <summary>Whether later values could turn this text column into a numeric one.</summary>
    public bool MayBecomeNumbers { get; init; }

    /// <summary>An optional note shown after the column's name and kind.</summary>
    public string? Note { get; init; }

    /// <summary>Returns a text that is equal for readings of one kind that convert every cell alike.</summary>
    public string DescribeConversion() =>
        Kind switch
        {
            _ when IsLeftOut => "skipped",
            ColumnKind.Text => $"{IsExact}/{KeepsSpaces}/{KeepsNa}/{RemovesGuards}",
            ColumnKind.Number or ColumnKind.Integer => $"{Mark}",
            ColumnKind.Date => $"{IsDayFirst}/{Periods}",
            _ => "",
        };
}
