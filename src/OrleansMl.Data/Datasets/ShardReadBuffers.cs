using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using ParquetSharp;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets;

/// <summary>Scratch buffers for one read: definition levels, pointers and cached strings. Not thread-safe.</summary>
internal sealed class ShardReadBuffers(int rows)
{
    /// <summary>More pointers would be a large object, which only a full garbage collection frees.</summary>
    private const int MaxTextsPerRead = 2_048;

    private readonly short[] _levels = new short[rows];
    private readonly FixedLenByteArray[] _fixed = new FixedLenByteArray[rows];
    private readonly ByteArray[] _texts = new ByteArray[Math.Min(rows, MaxTextsPerRead)];
    private readonly int[] _splits = new int[rows];
    private readonly TextCache _cache = new(rows);

    public ColumnBatch Read(ColumnReader reader, DatasetColumn column, int rows)
    {
        switch (column.Kind)
        {
            case ColumnKind.Number when reader is ColumnReader<long> whole:
                return new ColumnBatch { Numbers = ReadWidened(whole, rows) };
            case ColumnKind.Number:
                return new ColumnBatch
                {
                    Numbers = ReadNumbers((ColumnReader<double>)reader, rows),
                };
            case ColumnKind.Integer or ColumnKind.Date:
                var (integers, noInteger) = ReadOptional((ColumnReader<long>)reader, rows);
                return new ColumnBatch
                {
                    Integers = integers,
                    Missing = column.Nullable ? noInteger : null,
                };
            case ColumnKind.Boolean:
                var (booleans, noBoolean) = ReadOptional((ColumnReader<bool>)reader, rows);
                return new ColumnBatch
                {
                    Booleans = booleans,
                    Missing = column.Nullable ? noBoolean : null,
                };
            case ColumnKind.Text or ColumnKind.ImageFile:
                return new ColumnBatch
                {
                    Texts = ReadValues((ColumnReader<ByteArray>)reader, rows, _cache.Get),
                };
            case ColumnKind.Tensor:
                return new ColumnBatch { Tensors = ReadTensors(reader, column, rows) };
            case ColumnKind.Vector when reader is ColumnReader<ByteArray>:
                return new ColumnBatch
                {
                    Vectors = ToVectors(ReadTensors(reader, column, rows), column),
                };
            case ColumnKind.Image:
                var pixels = new byte[rows * ShardSchema.Width(column)];
                ReadFixed((ColumnReader<FixedLenByteArray>)reader, pixels, rows);
                return new ColumnBatch { Pixels = pixels };
            default:
                var vectors = new float[rows * ShardSchema.Width(column)];
                ReadFixed(
                    (ColumnReader<FixedLenByteArray>)reader,
                    MemoryMarshal.AsBytes(vectors.AsSpan()),
                    rows
                );
                return new ColumnBatch { Vectors = vectors };
        }
    }

    public static long[] ReadLines(ColumnReader<long> reader, int rows)
    {
        var lines = new long[rows];
        for (var read = 0; read < rows; )
            read += Advance(reader.ReadBatch(rows - read, lines.AsSpan(read), out _));
        return lines;
    }

    /// <summary>Reads a row group's source file name. Each row group is one written batch and so comes from a single file.</summary>
    public static unsafe string ReadFile(RowGroupReader group, int ordinal)
    {
        using var reader = (ColumnReader<ByteArray>)group.Column(ordinal);
        var first = new ByteArray[1];
        Advance(reader.ReadBatch(1, first, out _));
        return System.Text.Encoding.UTF8.GetString((byte*)first[0].Pointer, first[0].Length);
    }

    public byte[] ReadSplits(ColumnReader<int> reader, int rows)
    {
        for (var read = 0; read < rows; )
            read += Advance(
                reader.ReadBatch(rows - read, _splits.AsSpan(read, rows - read), out _)
            );
        var splits = new byte[rows];
        for (var row = 0; row < rows; row++)
            splits[row] = (byte)_splits[row];
        return splits;
    }

    private double[] ReadNumbers(ColumnReader<double> reader, int rows)
    {
        var values = GC.AllocateUninitializedArray<double>(rows);
        ReadSpread(reader, values, rows, double.NaN);
        return values;
    }

    private double[] ReadWidened(ColumnReader<long> reader, int rows)
    {
        var (integers, missing) = ReadOptional(reader, rows);
        var values = new double[rows];
        for (var row = 0; row < rows; row++)
            values[row] = missing[row] ? double.NaN : integers[row];
        return values;
    }

    private (T[] Values, bool[] Missing) ReadOptional<T>(ColumnReader<T> reader, int rows)
        where T : unmanaged
    {
        var values = new T[rows];
        var missing = new bool[rows];
        if (ReadSpread(reader, values, rows, default) < rows)
            for (var row = 0; row < rows; row++)
                missing[row] = _levels[row] == 0;
        return (values, missing);
    }

    // Reads the non-null values densely, then moves them to their rows, last first.
    private int ReadSpread<T>(ColumnReader<T> reader, T[] values, int rows, T missing)
        where T : unmanaged
    {
        var there = 0;
        for (var read = 0; read < rows; )
        {
            read += Advance(
                reader.ReadBatch(
                    rows - read,
                    _levels.AsSpan(read, rows - read),
                    default,
                    values.AsSpan(there, rows - read),
                    out var count
                )
            );
            there += (int)count;
        }
        if (there == rows)
            return rows;
        var from = there;
        for (var row = rows - 1; row >= 0; row--)
            values[row] = _levels[row] == 0 ? missing : values[--from];
        return there;
    }

    private static float[] ToVectors(TensorCell?[] cells, DatasetColumn column)
    {
        var length = column.Shape[0];
        var vectors = new float[cells.Length * length];
        foreach (var (row, cell) in cells.Index())
        {
            if (cell?.Length != length)
                throw new InvalidDataException(
                    Invariant(
                        $"A stored dataset file (shard) is damaged: expected {length} values in '{column.Name}', got {cell?.Length ?? 0}."
                    )
                );
            for (var i = 0; i < length; i++)
                vectors[(row * length) + i] = (float)cell[i];
        }
        return vectors;
    }

    private TensorCell?[] ReadTensors(ColumnReader reader, DatasetColumn column, int rows)
    {
        if (reader is ColumnReader<ByteArray> tensors)
            return ReadValues(tensors, rows, TensorCell.FromBytes);

        var length = reader.ColumnDescriptor.TypeLength / sizeof(float);
        var vectors = new float[rows * length];
        ReadFixed(
            (ColumnReader<FixedLenByteArray>)reader,
            MemoryMarshal.AsBytes(vectors.AsSpan()),
            rows
        );
        return [.. vectors.Chunk(length).Select(vector => TensorColumns.CellOf(column, vector))];
    }

    private unsafe T?[] ReadValues<T>(
        ColumnReader<ByteArray> reader,
        int rows,
        Func<ReadOnlySpan<byte>, T> decode
    )
        where T : class
    {
        var values = new T?[rows];
        var cells = values.AsSpan();
        for (var read = 0; read < rows; )
        {
            var wanted = Math.Min(rows - read, _texts.Length);
            // The pointers are valid only until the next read, which may release their page.
            var got = Advance(
                reader.ReadBatch(
                    wanted,
                    _levels.AsSpan(0, wanted),
                    default,
                    _texts.AsSpan(0, wanted),
                    out _
                )
            );
            for (int row = 0, value = 0; row < got; row++)
            {
                if (_levels[row] == 0)
                    continue;
                var text = _texts[value++];
                cells[read + row] = decode(
                    new ReadOnlySpan<byte>((void*)text.Pointer, text.Length)
                );
            }
            read += got;
        }
        return values;
    }

    private unsafe void ReadFixed(
        ColumnReader<FixedLenByteArray> reader,
        Span<byte> values,
        int rows
    )
    {
        var length = values.Length / rows;
        for (var read = 0; read < rows; )
        {
            var got = Advance(reader.ReadBatch(rows - read, _fixed.AsSpan(0, rows - read), out _));
            var target = values[(read * length)..];
            var first = (byte*)_fixed[0].Pointer;
            // A plain page's values are contiguous, so one copy suffices.
            if ((byte*)_fixed[got - 1].Pointer - first == (long)(got - 1) * length)
                new ReadOnlySpan<byte>(first, got * length).CopyTo(target);
            else
                for (var row = 0; row < got; row++)
                    new ReadOnlySpan<byte>((void*)_fixed[row].Pointer, length).CopyTo(
                        target[(row * length)..]
                    );
            read += got;
        }
    }

    private static int Advance(long read) =>
        read > 0
            ? (int)read
            : throw new InvalidDataException(
                "A stored dataset file (shard) is damaged: it has fewer rows than its metadata declares."
            );
}
