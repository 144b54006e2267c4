using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>Copies one input, of rows × width, into the slots of a block of rows.</summary>
internal sealed class InputReader(TensorSignature signature, ColumnTensor columns)
{
    private readonly string _datatype = signature.Datatype;
    private readonly DataType _type = columns.Type;
    private readonly StringTable? _strings = columns.Strings;
    private readonly int _slot = columns.Columns[0].Slot;
    private readonly int _width = columns.Columns.Length;
    private readonly int _elementBytes = TensorDatatypes.SizeOf(signature.Datatype) ?? 0;

    public string Name { get; } = signature.Name;

    /// <summary>Returns a tensor's number of rows, or 0 if its datatype, shape or length is wrong.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int CountRows(InferenceTensor tensor)
    {
        // Testing the exact type is cheaper than a cast or three interface calls.
        var rows =
            tensor.Shape.GetType() == typeof(long[])
                ? RowsOfArray(Unsafe.As<long[]>(tensor.Shape))
                : RowsOfList(tensor.Shape);
        var fits =
            tensor.Datatype == _datatype
            && (ulong)rows <= (ulong)tensor.Data.Length
            && (_strings is not null || tensor.Data.Length == rows * _width * _elementBytes);
        return fits ? (int)rows : 0;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        long RowsOfArray(long[] shape) =>
            shape is [var count, var width] && width == _width ? count : 0;

        long RowsOfList(IReadOnlyList<long> shape) =>
            shape is [var count, var width] && width == _width ? count : 0;
    }

    /// <summary>Fills a block from the start of the data. Returns the number of bytes read, or −1 if they are malformed.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Read(ReadOnlySpan<byte> data, Span<double> block, int slots)
    {
        if (_strings is not null)
            return ReadStrings(data, block, slots);
        if (_type is not DataType.Float || _width > 1)
            return ReadNumbers(data, block, slots);

        var values = MemoryMarshal.Cast<byte, float>(data);
        var rows = 0;
        for (var slot = _slot; slot < block.Length; slot += slots)
            block[slot] = values[rows++];
        return rows * sizeof(float);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int ReadNumbers(ReadOnlySpan<byte> data, Span<double> block, int slots)
    {
        var read = 0;
        for (var start = _slot; start < block.Length; start += slots)
        {
            foreach (ref var value in block.Slice(start, _width))
            {
                if (_type is DataType.Float)
                    value = MemoryMarshal.Read<float>(data[read..]);
                else if (_type is not DataType.Bool)
                    value = MemoryMarshal.Read<double>(data[read..]);
                else if (data[read] <= 1)
                    value = data[read];
                else
                    return -1;
                read += _elementBytes;
            }
        }
        return read;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int ReadStrings(ReadOnlySpan<byte> data, Span<double> block, int slots)
    {
        var rest = data;
        for (var start = _slot; start < block.Length; start += slots)
        {
            foreach (ref var value in block.Slice(start, _width))
            {
                if (
                    !BinaryPrimitives.TryReadUInt32LittleEndian(rest, out var length)
                    || length > rest.Length - sizeof(uint)
                )
                    return -1;
                value = BitConverter.Int64BitsToDouble(
                    _strings!.Find(rest.Slice(sizeof(uint), (int)length))
                );
                rest = rest[(sizeof(uint) + (int)length)..];
            }
        }
        return data.Length - rest.Length;
    }
}
