using System.Globalization;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>The single place that formats column values as category labels and vocabulary entries.</summary>
public static class CategoryText
{
    /// <summary>Formats a row's value, or returns null if it is missing.</summary>
    /// <param name="column">The column's schema, or null if only the values are known.</param>
    public static string? Of(DatasetColumn? column, ColumnBatch values, int row)
    {
        ArgumentNullException.ThrowIfNull(values);
        if (values.Texts is { } texts)
            return texts[row];
        if (values.Tensors is { } tensors)
            return tensors[row]?.ToString();
        if (values.Missing?[row] ?? false)
            return null;
        if (values.Booleans is { } flags)
            return Of(column, flags[row]);
        if (values.Integers is { } integers)
            return column?.Kind is ColumnKind.Date
                ? DatasetDates.Format(integers[row])
                : integers[row].ToString(CultureInfo.InvariantCulture);
        return null;
    }

    /// <summary>Formats a boolean as its source spelled it.</summary>
    public static string Of(DatasetColumn? column, bool value) =>
        column?.TruthWords is [var no, var yes] ? (value ? yes : no)
        : value ? "true"
        : "false";
}
