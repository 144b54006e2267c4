using System.Buffers.Binary;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets;

/// <summary>Hashes a row's values, independently of its position. Not thread-safe.</summary>
internal sealed class RowHasher(IReadOnlyList<DatasetColumn> schema)
{
    private readonly int[] _widths = [.. schema.Select(ShardSchema.Width)];
    private readonly ColumnKind[] _kinds = [.. schema.Select(column => column.Kind)];
    private byte[] _row = new byte[1024];
    private int _length;

    public ulong Hash(ColumnBatch[] columns, int row)
    {
        _length = 0;
        for (var i = 0; i < columns.Length; i++)
            Append(columns[i], _kinds[i], _widths[i], row);
        return XxHash3.HashToUInt64(_row.AsSpan(0, _length));
    }

    public ulong[] HashCells(IReadOnlyList<ColumnBatch> columns, int row)
    {
        var hashes = new ulong[columns.Count];
        for (var i = 0; i < hashes.Length; i++)
        {
            _length = 0;
            Append(columns[i], _kinds[i], _widths[i], row);
            hashes[i] = XxHash3.HashToUInt64(_row.AsSpan(0, _length));
        }
        return hashes;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Append(ColumnBatch values, ColumnKind kind, int width, int row)
    {
        // Length prefixes distinguish ("ab", "c") from ("a", "bc"); -1 marks a missing value.
        var missing = values.Missing is { } flags && flags[row];
        switch (kind)
        {
            case ColumnKind.Number when !double.IsNaN(values.Numbers![row]):
                BinaryPrimitives.WriteDoubleLittleEndian(Take(8), values.Numbers[row]);
                break;
            case (ColumnKind.Integer or ColumnKind.Date) when !missing:
                BinaryPrimitives.WriteInt64LittleEndian(Take(8), values.Integers![row]);
                break;
            case ColumnKind.Boolean when !missing:
                Take(1)[0] = values.Booleans![row] ? (byte)1 : (byte)0;
                break;
            case ColumnKind.Text or ColumnKind.ImageFile when values.Texts![row] is { } text:
                AppendText(text);
                break;
            case ColumnKind.Image:
                values.Pixels.AsSpan(row * width, width).CopyTo(Take(width));
                break;
            case ColumnKind.Vector:
                var bytes = MemoryMarshal.AsBytes(values.Vectors.AsSpan(row * width, width));
                bytes.CopyTo(Take(bytes.Length));
                break;
            case ColumnKind.Tensor when values.Tensors![row] is { } cell:
                cell.ToBytes().CopyTo(Take(cell.ByteLength));
                break;
            default:
                Take(-1);
                break;
        }
    }

    private void AppendText(string text)
    {
        var free = Reserve(text.Length * Utf8Cells.MaxBytesPerChar);
        Take(Utf8Cells.Write(text, free[sizeof(int)..]));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> Take(int length)
    {
        var free = Reserve(Math.Max(0, length));
        BinaryPrimitives.WriteInt32LittleEndian(free, length);
        _length += free.Length;
        return free[sizeof(int)..];
    }

    /// <summary>Returns the place for a value and its length prefix.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> Reserve(int length)
    {
        var needed = _length + sizeof(int) + length;
        if (_row.Length < needed)
            Array.Resize(ref _row, Math.Max(needed, _row.Length * 2));
        return _row.AsSpan(_length, sizeof(int) + length);
    }
}
