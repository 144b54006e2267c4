using OrleansMl.Contracts.Datasets;
using OrleansMl.Data.Datasets.Tables.Cells;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>How the cells of a column are read.</summary>
internal sealed record ColumnReading
{
    public required ColumnKind Kind { get; init; }

    /// <summary>Whether the caller or an appended-to version set the kind: then a cell of another is refused, whatever the others are.</summary>
    public bool IsSet { get; init; }

    /// <summary>Whether the column is left out: it has neither name nor values, or counts rows.</summary>
    public bool IsLeftOut { get; init; }

    /// <summary>Whether the column is dropped, pseudonymized or redacted, so that no note may quote its cells.</summary>
    public bool IsProtected { get; init; }

    /// <summary>The mark before decimals.</summary>
    public char Mark { get; init; } = NumberText.Point;

    /// <summary>Whether the file or its reader's caller tells the mark; else no number had one so far.</summary>
    public bool IsMarkSettled { get; init; }

    /// <summary>The sign of percent or currency that its numbers carry.</summary>
    public string? Sign { get; init; }

    /// <summary>Whether its numbers are known to have conflicting signs, which a warning reports.</summary>
    public bool HasMixedSigns { get; init; }

    /// <summary>The unit that stands beside its numbers.</summary>
    public string? Unit { get; init; }

    /// <summary>Whether dates have the day before the month.</summary>
    public bool IsDayFirst { get; init; }

    /// <summary>Whether that is told; else no date so far needed it.</summary>
    public bool IsOrderSettled { get; init; }

    /// <summary>The words for false and true, as the file spells them; empty: <c>false</c> and <c>true</c>.</summary>
    public IReadOnlyList<string> TruthWords { get; init; } = [];

    /// <summary>Whether a column of texts would be one of numbers if its later values were.</summary>
    public bool MayBecomeNumbers { get; init; }

    /// <summary>What else is to be said about it, after its name and kind.</summary>
    public string? Note { get; init; }
}
