using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts.Serving;
using static System.FormattableString;

namespace OrleansMl.Core.Tensors;

/// <summary>Reads single elements of tensors, whatever their type.</summary>
internal static class TensorElement
{
    /// <summary>Returns the first dimension, or 1 for a scalar.</summary>
    public static int Rows(InferenceTensor tensor) =>
        tensor.Shape.Count == 0 ? 1 : (int)tensor.Shape[0];

    /// <summary>Returns the total element count.</summary>
    public static int Elements(InferenceTensor tensor)
    {
        var product = 1L;
        for (var i = 0; i < tensor.Shape.Count; i++)
            product *= tensor.Shape[i];
        return (int)product;
    }

    /// <summary>Reads a number: NaN if missing, 0 or 1 for a boolean. Does not support BYTES.</summary>
    public static double Number(string datatype, ReadOnlySpan<byte> data, int index) =>
        datatype switch
        {
            "FP32" => MemoryMarshal.Cast<byte, float>(data)[index],
            "FP64" => MemoryMarshal.Cast<byte, double>(data)[index],
            "FP16" => (double)MemoryMarshal.Cast<byte, Half>(data)[index],
            "BF16" => BitConverter.Int32BitsToSingle(
                MemoryMarshal.Cast<byte, ushort>(data)[index] << 16
            ),
            "UINT8" or "BOOL" => data[index],
            "INT8" => (sbyte)data[index],
            "UINT16" => MemoryMarshal.Cast<byte, ushort>(data)[index],
            "INT16" => MemoryMarshal.Cast<byte, short>(data)[index],
            "UINT32" => MemoryMarshal.Cast<byte, uint>(data)[index],
            "INT32" => MemoryMarshal.Cast<byte, int>(data)[index],
            "UINT64" => MemoryMarshal.Cast<byte, ulong>(data)[index],
            // long.MinValue marks a missing value (TensorSignature.AllowsMissing).
            "INT64" => MemoryMarshal.Cast<byte, long>(data)[index] is var value
            && value == long.MinValue
                ? double.NaN
                : value,
            _ => double.NaN,
        };

    /// <summary>Reads an integer without loss; null if missing.</summary>
    public static long? Integer(string datatype, ReadOnlySpan<byte> data, int index) =>
        datatype switch
        {
            "INT64" => MemoryMarshal.Cast<byte, long>(data)[index] is var value
            && value == long.MinValue
                ? null
                : value,
            // Datasets store signed integers, so clamp UINT64 to long.MaxValue.
            "UINT64" => (long)
                Math.Min(MemoryMarshal.Cast<byte, ulong>(data)[index], (ulong)long.MaxValue),
            _ => (long)Number(datatype, data, index),
        };

    /// <summary>Reads an element as a category string in dataset format; null if missing. For BYTES, reads at the offset and advances it.</summary>
    public static string? Category(
        string datatype,
        ReadOnlySpan<byte> data,
        int index,
        ref int offset
    )
    {
        if (datatype == TensorDatatypes.Bytes)
        {
            var length = (int)BinaryPrimitives.ReadUInt32LittleEndian(data[offset..]);
            var text = data.Slice(offset + sizeof(uint), length);
            offset += sizeof(uint) + length;
            return length == 0 ? null : Encoding.UTF8.GetString(text);
        }
        if (datatype == "BOOL")
            return data[index] == 0 ? "false" : "true";
        if (datatype.Contains("INT", StringComparison.Ordinal))
            return Integer(datatype, data, index)?.ToString(CultureInfo.InvariantCulture);
        var number = Number(datatype, data, index);
        return double.IsNaN(number) ? null : Invariant($"{number:R}");
    }
}
