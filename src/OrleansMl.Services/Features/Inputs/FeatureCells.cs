using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Services.Features.Inputs;

/// <summary>Combines the feature values that rows supply with those that were looked up.</summary>
internal static class FeatureCells
{
    /// <summary>Returns the type that holds the values of both.</summary>
    public static ColumnKind CommonKind(ColumnKind one, ColumnKind other)
    {
        if (one == other)
            return one;
        return IsNumeric(one) && IsNumeric(other) ? ColumnKind.Number : ColumnKind.Text;

        static bool IsNumeric(ColumnKind kind) =>
            kind is ColumnKind.Number or ColumnKind.Integer or ColumnKind.Boolean;
    }

    /// <summary>Returns the supplied values, with the looked-up ones in their empty cells, as a column of their <see cref="CommonKind"/>.</summary>
    public static ColumnBatch Fill(
        (DatasetColumn Column, ColumnBatch Values) supplied,
        (DatasetColumn Column, ColumnBatch Values) found,
        int rows
    )
    {
        var kind = CommonKind(supplied.Column.Kind, found.Column.Kind);
        var filled = ColumnBatch.Of(kind, rows);
        for (var row = 0; row < rows; row++)
        {
            var (column, values) = IsMissing(supplied.Values, row) ? found : supplied;
            if (IsMissing(values, row))
                filled.SetMissing(row);
            else if (kind is ColumnKind.Text)
                filled.Texts![row] = TextOf(column, values, row);
            else if (kind is ColumnKind.Number)
                filled.Numbers![row] = NumberOf(values, row);
            else if (kind is ColumnKind.Boolean)
                filled.Booleans![row] = values.Booleans![row];
            else
                filled.Integers![row] = values.Integers![row];
        }
        return filled;
    }

    /// <summary>Returns whether a row has no value.</summary>
    public static bool IsMissing(ColumnBatch values, int row) =>
        values switch
        {
            { Numbers: { } numbers } => double.IsNaN(numbers[row]),
            { Texts: { } texts } => texts[row] is null,
            _ => values.Missing?[row] == true,
        };

    /// <summary>Returns a row's value as text; null if it has none.</summary>
    public static string? TextOf(DatasetColumn column, ColumnBatch values, int row)
    {
        if (IsMissing(values, row))
            return null;
        return values.Numbers is { } numbers
            ? numbers[row].ToString(CultureInfo.InvariantCulture)
            : CategoryText.Of(column, values, row);
    }

    private static double NumberOf(ColumnBatch values, int row) =>
        values.Numbers?[row] ?? values.Integers?[row] ?? (values.Booleans![row] ? 1 : 0);
}
