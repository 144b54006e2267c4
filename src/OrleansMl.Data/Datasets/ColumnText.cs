using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets;

/// <summary>Formats categorical values as text.</summary>
internal static class ColumnText
{
    public static bool IsCategory(ColumnKind kind) =>
        kind is ColumnKind.Text or ColumnKind.Integer or ColumnKind.Boolean or ColumnKind.Date;

    /// <summary>Checks whether the kind has a single value per row with a text form.</summary>
    public static bool IsScalar(ColumnKind kind) =>
        kind
            is not (
                ColumnKind.Image
                or ColumnKind.ImageFile
                or ColumnKind.Vector
                or ColumnKind.Tensor
            );

    /// <summary>The value in invariant form, empty when it is missing. Integers and dates are written into the buffer, of <see cref="DatasetDates.LongestText"/> characters or more.</summary>
    public static ReadOnlySpan<char> Of(
        ColumnBatch values,
        ColumnKind kind,
        int row,
        Span<char> buffer
    )
    {
        if (values.Missing is { } missing && missing[row])
            return default;
        switch (kind)
        {
            case ColumnKind.Integer:
                values
                    .Integers![row]
                    .TryFormat(buffer, out var length, provider: CultureInfo.InvariantCulture);
                return buffer[..length];
            case ColumnKind.Date:
                return buffer[..DatasetDates.Format(values.Integers![row], buffer)];
            case ColumnKind.Boolean:
                return values.Booleans![row] ? "true" : "false";
            default:
                return values.Texts![row];
        }
    }

    /// <summary>Returns the kind as which a table's column is read. An image column is first read as paths.</summary>
    public static ColumnKind PathsAsText(ColumnKind kind) =>
        kind is ColumnKind.Image or ColumnKind.ImageFile ? ColumnKind.Text : kind;
}
