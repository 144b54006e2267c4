using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using ParquetSharp;

namespace OrleansMl.Data.Datasets;

/// <summary>Writes the values of a column in the Parquet types of <see cref="ShardSchema"/>. Not thread-safe.</summary>
internal sealed class ColumnEncoder
{
    private short[] _levels = [];
    private long[] _integers = [];
    private double[] _numbers = [];
    private bool[] _booleans = [];
    private int[] _lengths = [];
    private ByteArray[] _texts = [];
    private FixedLenByteArray[] _fixed = [];
    private byte[] _utf8 = [];

    /// <summary>Writes the values and returns their bytes before compression.</summary>
    public long Write(ColumnWriter writer, DatasetColumn column, ColumnBatch values, int rows)
    {
        if (_levels.Length < rows)
            Grow(rows);

        switch (column.Kind)
        {
            case ColumnKind.Number:
                var numbers = CompactNumbers(values.Numbers!, rows);
                return Write(writer, _numbers, rows, numbers, sizeof(double));
            case ColumnKind.Integer or ColumnKind.Date:
                var integers = Compact(values.Integers!, _integers, values.Missing, rows);
                return Write(writer, _integers, rows, integers, sizeof(long));
            case ColumnKind.Boolean:
                var booleans = Compact(values.Booleans!, _booleans, values.Missing, rows);
                return Write(writer, _booleans, rows, booleans, sizeof(bool));
            case ColumnKind.Text or ColumnKind.ImageFile:
                return WriteTexts((ColumnWriter<ByteArray>)writer, values.Texts!, rows);
            case ColumnKind.Tensor:
                return WriteTensors((ColumnWriter<ByteArray>)writer, values.Tensors!, rows);
            case ColumnKind.Image:
                return WriteFixed(
                    (ColumnWriter<FixedLenByteArray>)writer,
                    values.Pixels.AsSpan(0, rows * ShardSchema.Width(column)),
                    rows
                );
            default:
                return WriteFixed(
                    (ColumnWriter<FixedLenByteArray>)writer,
                    MemoryMarshal.AsBytes(
                        values.Vectors.AsSpan(0, rows * ShardSchema.Width(column))
                    ),
                    rows
                );
        }
    }

    private void Grow(int rows)
    {
        _levels = new short[rows];
        _integers = new long[rows];
        _numbers = new double[rows];
        _booleans = new bool[rows];
        _lengths = new int[rows];
        _fixed = new FixedLenByteArray[rows];
    }

    // Parquet expects densely packed values and a definition level per row: 1 if present, 0 if missing.
    private int CompactNumbers(double[] values, int rows)
    {
        var count = 0;
        for (var row = 0; row < rows; row++)
        {
            var there = !double.IsNaN(values[row]);
            _levels[row] = there ? (short)1 : (short)0;
            if (there)
                _numbers[count++] = values[row];
        }
        return count;
    }

    private int Compact<T>(T[] values, T[] there, bool[]? missing, int rows)
    {
        if (missing is null)
        {
            _levels.AsSpan(0, rows).Fill(1);
            values.AsSpan(0, rows).CopyTo(there);
            return rows;
        }
        var count = 0;
        for (var row = 0; row < rows; row++)
        {
            _levels[row] = missing[row] ? (short)0 : (short)1;
            if (!missing[row])
                there[count++] = values[row];
        }
        return count;
    }

    private long Write<T>(ColumnWriter writer, T[] values, int rows, int count, int size)
        where T : unmanaged
    {
        ((ColumnWriter<T>)writer).WriteBatch(rows, _levels.AsSpan(0, rows), default, values);
        return (long)count * size;
    }

    private unsafe long WriteTexts(ColumnWriter<ByteArray> writer, string?[] values, int rows)
    {
        var bytes = 0;
        var count = 0;
        for (var row = 0; row < rows; row++)
        {
            _levels[row] = values[row] is null ? (short)0 : (short)1;
            if (values[row] is not { } text)
                continue;

            var needed = checked(bytes + (text.Length * Utf8Cells.MaxBytesPerChar));
            if (_utf8.Length < needed)
                Array.Resize(ref _utf8, Math.Max(needed, 2 * _utf8.Length));
            var length = Utf8Cells.Write(text, _utf8.AsSpan(bytes));
            _lengths[count++] = length;
            bytes += length;
        }

        if (_texts.Length < rows)
            _texts = new ByteArray[rows];
        fixed (byte* start = _utf8)
        {
            var next = (IntPtr)start;
            for (var i = 0; i < count; i++)
            {
                _texts[i] = new ByteArray(next, _lengths[i]);
                next += _lengths[i];
            }
            writer.WriteBatch(rows, _levels.AsSpan(0, rows), default, _texts);
        }
        return bytes;
    }

    private static unsafe long WriteTensors(
        ColumnWriter<ByteArray> writer,
        TensorCell?[] cells,
        int rows
    )
    {
        var total = 0L;
        foreach (var cell in cells.AsSpan(0, rows))
        {
            var bytes = cell?.ToBytes() ?? [];
            fixed (byte* start = bytes)
                writer.WriteBatch(
                    1,
                    [(short)(cell is null ? 0 : 1)],
                    default,
                    [new ByteArray((IntPtr)start, bytes.Length)]
                );
            total += bytes.Length;
        }
        return total;
    }

    private unsafe long WriteFixed(
        ColumnWriter<FixedLenByteArray> writer,
        ReadOnlySpan<byte> values,
        int rows
    )
    {
        var length = values.Length / rows;
        fixed (byte* start = values)
        {
            for (var row = 0; row < rows; row++)
                _fixed[row] = new FixedLenByteArray((IntPtr)(start + ((long)row * length)));
            writer.WriteBatch(_fixed.AsSpan(0, rows));
        }
        return values.Length;
    }
}
