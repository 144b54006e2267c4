using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using ParquetSharp;
using ParquetSharp.Schema;

namespace OrleansMl.Data.Datasets.Export;

/// <summary>Writes vectors and tensors as nested Parquet lists, which other tools understand.</summary>
internal static class ExportedLists
{
    public static Node ToNode(DatasetColumn column)
    {
        Node node = new PrimitiveNode(
            "element",
            Repetition.Required,
            LogicalType.None(),
            column.Datatype is TensorColumns.Integers ? PhysicalType.Int64 : PhysicalType.Float
        );
        for (var axis = column.Shape.Count - 1; axis >= 0; axis--)
        {
            using var element = node;
            using var list = new GroupNode("list", Repetition.Repeated, [element]);
            node = new GroupNode(
                axis == 0 ? column.Name : "element",
                axis == 0 && column.Kind is ColumnKind.Tensor
                    ? Repetition.Optional
                    : Repetition.Required,
                [list],
                LogicalType.List()
            );
        }
        return node;
    }

    public static void Write(ColumnWriter writer, DatasetColumn column, ColumnBatch values)
    {
        var rows = values.Tensors?.Length ?? values.Vectors!.Length / column.Shape[0];
        for (var row = 0; row < rows; row++)
        {
            var cell = TensorColumns.CellOf(column, values, row);
            var (definitions, repetitions) = cell is null
                ? ([0], [0])
                : LevelsOf(cell.Shape, column.Kind is ColumnKind.Tensor);
            if (writer is ColumnWriter<long> integers)
                integers.WriteBatch(
                    definitions.Length,
                    definitions,
                    repetitions,
                    cell is { Length: > 0 } ? cell.Integers : [0]
                );
            else
                ((ColumnWriter<float>)writer).WriteBatch(
                    definitions.Length,
                    definitions,
                    repetitions,
                    FloatsOf(cell)
                );
        }
    }

    // The library rejects an empty array of values, even if no level refers to one.
    private static float[] FloatsOf(TensorCell? cell) =>
        cell is not { Length: > 0 }
            ? [0]
            : cell.Floats ?? Array.ConvertAll(cell.Integers!, value => (float)value);

    /// <summary>Returns an entry per element, or per empty list. Its repetition level is the outermost list that it continues.</summary>
    private static (short[] Definitions, short[] Repetitions) LevelsOf(int[] shape, bool isOptional)
    {
        int[] filled = [.. shape.TakeWhile(length => length > 0)];
        var entries = filled.Aggregate(1, (product, length) => product * length);
        var definitions = new short[entries];
        var repetitions = new short[entries];
        definitions.AsSpan().Fill((short)(filled.Length + (isOptional ? 1 : 0)));

        var stride = 1;
        for (var axis = filled.Length - 1; axis >= 0; stride *= filled[axis--])
        {
            for (var entry = stride; entry < entries; entry += stride)
                repetitions[entry] = (short)(axis + 1);
        }
        return (definitions, repetitions);
    }
}
