using System.Collections.Frozen;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>The markers that denote a missing value.</summary>
internal sealed class MissingWords
{
    /// <summary>The marker that is also a code, for Namibia and North America.</summary>
    public const string Na = "NA";

    // Unambiguous in numeric, date and boolean columns.
    private static readonly FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> DefaultMarkers =
        Lookup([
            "NA",
            "N/A",
            "N.A.",
            "#N/A",
            "<NA>",
            "NULL",
            "(null)",
            "None",
            "nil",
            "NaN",
            "NaT",
            "-nan",
            "missing",
            "-",
            "--",
            "---",
            "–",
            "—",
            ".",
            "..",
            "?",
            "*",
            "\\N",
            "#NULL!",
            "#DIV/0!",
            "#VALUE!",
            "#REF!",
            "#NAME?",
            "#NUM!",
        ]);

    // Text columns use only these, as programs spell them, since "None", "Nan" and "Na" may be real values.
    private static readonly FrozenSet<string>.AlternateLookup<
        ReadOnlySpan<char>
    > DefaultTextMarkers = new[]
    {
        Na,
        "N/A",
        "n/a",
        "#N/A",
        "<NA>",
        "NULL",
        "null",
        "NaN",
        "nan",
        "?",
        "\\N",
    }
        .ToFrozenSet(StringComparer.Ordinal)
        .GetAlternateLookup<ReadOnlySpan<char>>();

    private readonly FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> _everywhere;
    private readonly FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> _inTexts;

    /// <param name="requested">The caller's markers, which apply to every column.</param>
    /// <param name="keepWords">Whether text columns use only the caller's markers; null if the caller left it open.</param>
    /// <param name="configured">The cluster's markers for text columns; null for the defaults.</param>
    public MissingWords(
        IReadOnlyList<string> requested,
        bool? keepWords,
        IReadOnlyList<string>? configured
    )
    {
        _everywhere = Lookup(requested);
        _inTexts =
            keepWords is true ? Lookup([])
            : configured is null ? DefaultTextMarkers
            : Lookup(configured);
        IsNaOpen = keepWords is null && !IsCustomMarker(Na);
        MayBeNumbers = requested.Any(NumberOrDate);
    }

    /// <summary>Whether a caller's marker, such as -999, would otherwise parse as a number or date.</summary>
    public bool MayBeNumbers { get; }

    /// <summary>Whether no option says what NA means in a text column.</summary>
    public bool IsNaOpen { get; }

    /// <summary>Combines the caller's options with those of the version being appended to.</summary>
    public static MissingWords Of(TableOptions options, TableOptions? before, DataOptions limits) =>
        new(
            [.. options.Missing ?? [], .. before?.Missing ?? []],
            options.KeepWords ?? before?.KeepWords,
            limits.MissingValues
        );

    /// <summary>Checks for a default missing-value marker of numeric columns.</summary>
    public static bool IsDefaultMarker(ReadOnlySpan<char> cell) =>
        cell.IsEmpty
        || (cell.Length < 9 && !char.IsAsciiDigit(cell[0]) && DefaultMarkers.Contains(cell));

    /// <summary>Checks for a caller-supplied marker.</summary>
    public bool IsCustomMarker(ReadOnlySpan<char> cell) =>
        _everywhere.Set.Count > 0 && _everywhere.Contains(cell);

    /// <summary>Checks whether a numeric, date or boolean cell is missing.</summary>
    public bool AmongValues(ReadOnlySpan<char> cell) =>
        IsDefaultMarker(cell) || IsCustomMarker(cell);

    /// <summary>Whether a cell of a text column has no value.</summary>
    public bool AmongTexts(ReadOnlySpan<char> cell) =>
        cell.IsEmpty || _inTexts.Contains(cell) || IsCustomMarker(cell);

    private static bool NumberOrDate(string word) =>
        NumberText.IsNumber(word) || DateText.TryRead(word, out _);

    private static FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> Lookup(
        IReadOnlyList<string> words
    ) =>
        words
            .Select(w => w.Trim())
            .ToFrozenSet(StringComparer.OrdinalIgnoreCase)
            .GetAlternateLookup<ReadOnlySpan<char>>();
}
