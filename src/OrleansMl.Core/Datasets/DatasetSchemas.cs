using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Arrays;

namespace OrleansMl.Core.Datasets;

public static class DatasetSchemas
{
    /// <summary>Formats a column's kind and shape for messages: <c>Image 28x28x1</c>.</summary>
    public static string Describe(DatasetColumn column) =>
        column.Shape.Count == 0
            ? $"{column.Kind}"
            : $"{column.Kind} {string.Join('x', column.Shape.Select(length => length < 0 ? "?" : $"{length}"))}{(column is { Kind: ColumnKind.Tensor, Datatype: { } datatype } ? $" {datatype}" : "")}";

    /// <summary>Returns the schema after appending rows with the schema <paramref name="added"/>: the parent's columns, nullable if either side is.</summary>
    /// <exception cref="InvalidInputException">A column is missing, extra, or of another kind or shape; the message names it.</exception>
    public static IReadOnlyList<DatasetColumn> Append(
        DatasetManifest parent,
        IReadOnlyList<DatasetColumn> added
    )
    {
        foreach (var column in added)
            if (parent.Schema.All(c => c.Name != column.Name))
                throw new InvalidInputException(
                    $"Cannot append to {parent.Id}: the new rows have an extra column '{column.Name}' ({Describe(column)}). The dataset has only the columns {Names(parent.Schema)}."
                );
        return
        [
            .. parent.Schema.Select(expected =>
            {
                var got = added.FirstOrDefault(c => c.Name == expected.Name)
                    ?? throw new InvalidInputException(
                        $"Cannot append to {parent.Id}: the new rows have no column '{expected.Name}' ({Describe(expected)}). Their columns are {Names(added)}."
                    );
                if (Widens(expected, got))
                    return Widen(parent, expected) with
                    {
                        Nullable = expected.Nullable || got.Nullable,
                    };
                if (
                    got.Kind is ColumnKind.Tensor
                    && expected.Kind is ColumnKind.Tensor or ColumnKind.Vector
                )
                    return TensorColumns.Unmeasured(expected);
                if (got.Kind != expected.Kind || !got.Shape.SequenceEqual(expected.Shape))
                    throw new InvalidInputException(
                        $"Cannot append to {parent.Id}: column '{expected.Name}' must be {Describe(expected)}, got {Describe(got)}."
                    );
                return expected with
                {
                    Nullable = expected.Nullable || got.Nullable,
                    Datatype = got.Datatype == expected.Datatype ? got.Datatype : null,
                };
            }),
        ];
    }

    /// <summary>Returns whether any column holds image files.</summary>
    public static bool HasImageFiles(IEnumerable<DatasetColumn> schema) =>
        schema.Any(column => column.Kind is ColumnKind.ImageFile);

    /// <summary>Checks whether an append widens an Integer column to Number.</summary>
    public static bool Widens(DatasetColumn was, DatasetColumn now) =>
        was.Kind == ColumnKind.Integer && now.Kind == ColumnKind.Number;

    // A double represents integers exactly up to 2^53.
    private static DatasetColumn Widen(DatasetManifest parent, DatasetColumn column)
    {
        // A part of an import has no statistics of the earlier rows. It fails here, and the import then reads all files in one pass.
        var largest = parent
            .Statistics.SelectMany(s => s.Columns)
            .Where(c => c.Column == column.Name)
            .Select(c => Math.Max(Math.Abs(c.Minimum ?? 0), Math.Abs(c.Maximum ?? 0)))
            .DefaultIfEmpty(double.PositiveInfinity)
            .Max();
        return largest <= 1L << 53
            ? column with
            {
                Kind = ColumnKind.Number,
            }
            : throw new InvalidInputException(
                $"Cannot append to {parent.Id}: column '{column.Name}' holds integers, but the new values are floating point. Converting the column would lose precision, because it has integers beyond 2^53. Round the new values to integers, or import all rows again."
            );
    }

    private static string Names(IReadOnlyList<DatasetColumn> columns) =>
        string.Join(", ", columns.Select(c => $"'{c.Name}'"));
}
