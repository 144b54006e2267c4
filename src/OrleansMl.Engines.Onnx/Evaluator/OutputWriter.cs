using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>Copies one output from the slots of blocks of rows into a tensor.</summary>
internal sealed class OutputWriter(TensorSignature signature, ColumnTensor columns, long maxBytes)
{
    private readonly DataType _type = columns.Type;
    private readonly StringTable? _strings = columns.Strings;
    private readonly long[] _oneRow = [1, .. columns.Shape[1..]];
    private readonly int[] _slots = Array.ConvertAll(columns.Columns, column => column.Slot);
    private readonly int _elementBytes = columns.Strings is null
        ? TensorDatatypes.SizeOf(signature.Datatype)!.Value
        : sizeof(long);

    public string Name => signature.Name;

    /// <summary>Creates the tensor, which holds IDs in place of strings until <see cref="Finish"/>. Returns null if it is too large.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public InferenceTensor? Create(int rows, TensorMemory? memory)
    {
        var bytes = (long)rows * _slots.Length * _elementBytes;
        if (bytes > maxBytes)
            return null;

        var shape = rows == 1 ? _oneRow : [rows, .. _oneRow.AsSpan(1)];
        return new InferenceTensor
        {
            Name = Name,
            Datatype = signature.Datatype,
            Shape = shape,
            Data = Rent((int)bytes, memory),
        };
    }

    /// <summary>Writes a block's rows. Returns false if a number is not finite.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool Write(ReadOnlySpan<double> block, int slots, InferenceTensor tensor, int firstRow)
    {
        var data = MemoryMarshal.AsMemory(tensor.Data).Span[
            (firstRow * _slots.Length * _elementBytes)..
        ];
        for (var start = 0; start < block.Length; start += slots)
        {
            foreach (var slot in _slots)
            {
                var value = block[start + slot];
                if (!double.IsFinite(value) && _type is DataType.Float or DataType.Double)
                    return false;

                if (_type is DataType.Float)
                    MemoryMarshal.Write(data, (float)value);
                else if (_type is DataType.Bool)
                    data[0] = (byte)value;
                else
                    MemoryMarshal.Write(data, value);
                data = data[_elementBytes..];
            }
        }
        return true;
    }

    /// <summary>Replaces IDs with their strings. Returns null if the result is too large.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public InferenceTensor? Finish(InferenceTensor tensor, TensorMemory? memory)
    {
        if (_strings is null)
            return tensor;

        var ids = MemoryMarshal.Cast<byte, long>(tensor.Data.Span);
        var bytes = 0L;
        foreach (var id in ids)
            bytes += sizeof(uint) + _strings[(int)id].Length;
        if (bytes > maxBytes)
            return null;

        var data = Rent((int)bytes, memory);
        var rest = data.Span;
        foreach (var id in ids)
        {
            var text = _strings[(int)id];
            BinaryPrimitives.WriteInt32LittleEndian(rest, text.Length);
            text.CopyTo(rest[sizeof(uint)..]);
            rest = rest[(sizeof(uint) + text.Length)..];
        }
        return tensor with { Data = data };
    }

    private static Memory<byte> Rent(int bytes, TensorMemory? memory) =>
        (memory?.Rent(bytes) ?? new byte[bytes]).AsMemory(0, bytes);
}
