using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Inputs;
using static System.FormattableString;

namespace OrleansMl.Devices.Graphs;

/// <summary>Pads the tensors of a batch to its longest example, for a loss that needs the whole batch in one run.</summary>
internal static class TensorPadding
{
    /// <summary>Returns the rows with one shape in each column that has a pad value.</summary>
    /// <exception cref="InvalidInputException">An example's columns differ in a dimension that they share, which padding would hide.</exception>
    public static List<EncodedRow> Pad(
        IReadOnlyList<Column> columns,
        IReadOnlyList<EncodedRow> rows
    )
    {
        var padded = rows.Select(row => row with { Cells = [.. row.Cells] }).ToList();
        Dictionary<(int Row, string Dimension), (string Column, long Length)> lengths = [];
        foreach (var (i, column) in columns.Index())
        {
            if (column is not TensorColumn { Input: { PadValue: { } value } input })
                continue;

            var filler = Elements.Pack(new[] { value }, Elements.ParseType(input.Datatype));
            long[] shape =
            [
                .. input.Shape!.Select((_, axis) => rows.Max(row => row.Cells[i].Shape[axis])),
            ];
            foreach (var row in padded)
            {
                CheckLengths(input, row.Index, row.Cells[i].Shape, lengths);
                row.Cells[i] = Pad(row.Cells[i], shape, filler);
            }
        }
        return padded;
    }

    private static void CheckLengths(
        DeviceInput input,
        int row,
        long[] shape,
        Dictionary<(int, string), (string Column, long Length)> lengths
    )
    {
        foreach (
            var (name, length) in (input.Dimensions ?? [])
                .Zip(shape)
                .Where(axis => axis.First.Length > 0)
        )
        {
            if (
                !lengths.TryAdd((row, name), (input.Name, length))
                && lengths[(row, name)] is var first
                && first.Length != length
            )
                throw new InvalidInputException(
                    Invariant(
                        $"Example {row}, column '{input.Name}': expected the length {first.Length} of '{first.Column}', got {length}."
                    )
                );
        }
    }

    private static Cell Pad(Cell cell, long[] shape, byte[] filler)
    {
        var data = new byte[shape.Aggregate((long)filler.Length, (size, length) => size * length)];
        for (var start = 0; start < data.Length; start += filler.Length)
            filler.CopyTo(data, start);

        Copy(cell.Data.Span, data, 0);
        return new Cell(shape, data);

        void Copy(ReadOnlySpan<byte> source, Span<byte> target, int axis)
        {
            if (axis == shape.Length - 1)
            {
                source.CopyTo(target);
                return;
            }

            var from = source.Length / (int)cell.Shape[axis];
            var to = target.Length / (int)shape[axis];
            for (var i = 0; i < cell.Shape[axis]; i++)
                Copy(source.Slice(i * from, from), target.Slice(i * to, to), axis + 1);
        }
    }
}
