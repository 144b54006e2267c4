using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Graphs;

namespace OrleansMl.Core.Tensors;

/// <summary>Feeds tensor columns to a model. Rows are never padded, because only the model's author knows whether that changes a prediction.</summary>
public static class TensorCells
{
    /// <summary>Returns whether two rows have the same shape in every tensor column.</summary>
    public static bool HaveSameShapes(IReadOnlyList<ColumnBatch> columns, int first, int second) =>
        columns.All(column =>
            column.Tensors is not { } cells
            || (cells[first]?.Shape).AsSpan().SequenceEqual(cells[second]?.Shape)
        );

    /// <summary>Splits rows wherever a shape changes, which keeps their order.</summary>
    internal static IEnumerable<int[]> SplitByShape(IReadOnlyList<ColumnBatch> columns, int[] rows)
    {
        for (int first = 0, end = 1; first < rows.Length; end++)
        {
            if (end < rows.Length && HaveSameShapes(columns, rows[first], rows[end]))
                continue;
            yield return rows[first..end];
            first = end;
        }
    }

    /// <summary>Stacks rows of one shape. The tensor is complete only if no row was rejected.</summary>
    internal static InferenceTensor Stack(
        ModelInput input,
        string column,
        TensorCell?[] cells,
        ReadOnlySpan<int> rows,
        List<CellNote> rejected
    )
    {
        List<long> expected = [.. input.Signature.Shape.Skip(1)];
        List<long>? shape = null;
        using var data = new MemoryStream();
        foreach (var row in rows)
        {
            if (Append(cells[row]) is { } problem)
                rejected.Add(new CellNote(row, column, $"'{column}' {problem}"));
        }
        return new()
        {
            Name = input.Signature.Name,
            Datatype = input.Signature.Datatype,
            Shape = [rows.Length, .. shape ?? expected.ConvertAll(length => Math.Max(0, length))],
            Data = data.ToArray(),
        };

        string? Append(TensorCell? cell)
        {
            if (cell is not { Length: > 0 })
                return "has no value";
            if (
                RowShapes.Fit(expected, cell.Shape) is not { } fitted
                || !fitted.SequenceEqual(shape ??= fitted)
            )
                return $"has the shape [{string.Join(", ", cell.Shape)}], expected [{string.Join(", ", shape ?? expected)}]";

            Span<byte> element = stackalloc byte[ModelInput.ElementBytes];
            for (var i = 0; i < cell.Length; i++)
            {
                if (
                    !(
                        cell.Integers is { } integers
                            ? input.TryWrite(integers[i], element, out var size)
                            : input.TryWrite(cell[i], element, out size)
                    )
                )
                    return $"contains {cell[i]}, expected {input.Expected}";
                data.Write(element[..size]);
            }
            return null;
        }
    }
}
