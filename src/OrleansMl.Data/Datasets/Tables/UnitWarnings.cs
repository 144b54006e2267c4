using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Validation;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Warns where dropping the units of a column's numbers can put values on different scales.</summary>
internal static class UnitWarnings
{
    /// <summary>Returns the warning for a column that is read as numbers, or null if there is none.</summary>
    /// <param name="evidence">What its cells contain.</param>
    /// <param name="reference">The same column in the data that the new rows must match; null if there is no such column.</param>
    /// <param name="referenceName">What the warning calls that data.</param>
    public static string? Find(
        string name,
        ColumnTypeEvidence evidence,
        DatasetColumn? reference,
        string referenceName
    )
    {
        evidence = evidence.WithoutUnit;
        if (evidence is { FirstSigned: { } first, SignConflict: { } other })
            return Invariant(
                $"warning: column '{name}' mixes '{first.Text}' (line {first.Line}) with '{other.Text}' (line {other.Line}). Percent and currency signs are ignored, not converted (10% is read as 10), so use one format throughout the column"
            );

        return FindOtherUnit(evidence, reference) is { } unit
            ? $"warning: {RecordedUnits.Describe(name, unit, reference!.Unit!, referenceName)}"
            : null;
    }

    /// <summary>Returns the cells' unit if it differs from the reference's: empty for plain numbers, null if there is no difference.</summary>
    public static string? FindOtherUnit(ColumnTypeEvidence evidence, DatasetColumn? reference)
    {
        evidence = evidence.WithoutUnit;
        var unit = evidence.Sign ?? evidence.Unit ?? "";
        var hasNumbers =
            evidence.NumbersWithPoint + evidence.NumbersWithComma + evidence.Measured > 0;
        // Cells with several different units are rejected when they are read.
        if (
            reference?.Unit is null
            || !hasNumbers
            || evidence.OtherUnit is not null
            || RecordedUnits.AreSame(unit, reference.Unit)
        )
            return null;
        return unit;
    }
}
