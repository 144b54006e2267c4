using System.Runtime.InteropServices;
using Google.Protobuf;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs;

/// <summary>Creates ONNX tensors, and converts their elements.</summary>
public static class TensorProtos
{
    private const int MaxRank = 32;

    /// <summary>Returns a tensor's element type.</summary>
    public static DataType Type(this TensorProto tensor) => (DataType)tensor.DataType;

    /// <summary>Returns the number of a tensor's elements.</summary>
    /// <exception cref="InvalidDataException">A dimension is negative, or the tensor is larger than an ONNX file.</exception>
    public static int Elements(this TensorProto tensor)
    {
        if (tensor.Dims.Count > MaxRank)
            throw new InvalidDataException(
                $"the tensor '{tensor.Name}' has {tensor.Dims.Count:N0} dimensions, but at most {MaxRank} are supported."
            );

        var elements = tensor.Dims.Aggregate(1.0, (product, size) => product * size);
        return elements <= int.MaxValue && tensor.Dims.All(size => size >= 0)
            ? (int)elements
            : throw new InvalidDataException(
                $"the tensor '{tensor.Name}' has the invalid shape [{string.Join(", ", tensor.Dims)}]."
            );
    }

    /// <summary>Returns whether a type holds floating-point numbers of 16 bits or more.</summary>
    public static bool IsFloat(this DataType type) =>
        type is DataType.Float or DataType.Float16 or DataType.Bfloat16 or DataType.Double;

    /// <summary>Returns the bytes of one element; 0 for strings and for types that training does not support.</summary>
    public static int Size(this DataType type) =>
        type switch
        {
            DataType.Bool or DataType.Int8 or DataType.Uint8 => 1,
            DataType.Int16 or DataType.Uint16 or DataType.Float16 or DataType.Bfloat16 => 2,
            DataType.Int32 or DataType.Uint32 or DataType.Float => 4,
            DataType.Int64 or DataType.Uint64 or DataType.Double => 8,
            _ => 0,
        };

    /// <summary>Creates an FP32 tensor.</summary>
    public static TensorProto Floats(
        string name,
        IEnumerable<long> shape,
        ReadOnlySpan<float> values
    ) => Create(name, DataType.Float, shape, MemoryMarshal.AsBytes(values));

    /// <summary>Creates a one-dimensional INT64 tensor.</summary>
    public static TensorProto Integers(string name, params ReadOnlySpan<long> values) =>
        Create(name, DataType.Int64, [values.Length], MemoryMarshal.AsBytes(values));

    /// <summary>Returns the elements of a tensor that is in memory, in the layout of <c>raw_data</c>.</summary>
    internal static ReadOnlySpan<byte> InlineBytes(TensorProto tensor)
    {
        if (!tensor.RawData.IsEmpty)
            return tensor.RawData.Span;

        return tensor.Type() switch
        {
            DataType.Float => MemoryMarshal.AsBytes<float>(tensor.FloatData.ToArray()),
            DataType.Double => MemoryMarshal.AsBytes<double>(tensor.DoubleData.ToArray()),
            DataType.Int64 => MemoryMarshal.AsBytes<long>(tensor.Int64Data.ToArray()),
            DataType.Uint64 => MemoryMarshal.AsBytes<ulong>(tensor.Uint64Data.ToArray()),
            DataType.Uint32 => MemoryMarshal.AsBytes<uint>(
                tensor.Uint64Data.Select(v => (uint)v).ToArray()
            ),
            DataType.Int32 => MemoryMarshal.AsBytes<int>(tensor.Int32Data.ToArray()),
            var type when type.Size() == 2 => MemoryMarshal.AsBytes<ushort>(
                tensor.Int32Data.Select(v => (ushort)v).ToArray()
            ),
            _ => tensor.Int32Data.Select(value => (byte)value).ToArray(),
        };
    }

    /// <summary>Returns a numeric tensor under another name. The two share their elements, so that many copies take no more memory.</summary>
    internal static TensorProto Alias(this TensorProto tensor, string name)
    {
        if (tensor.Elements() > 0 && tensor.RawData.IsEmpty && StoredData.Of(tensor) is null)
        {
            tensor.RawData = ByteString.CopyFrom(InlineBytes(tensor));
            tensor.FloatData.Clear();
            tensor.DoubleData.Clear();
            tensor.Int32Data.Clear();
        }

        var alias = new TensorProto
        {
            Name = name,
            DataType = tensor.DataType,
            Dims = { tensor.Dims },
            RawData = tensor.RawData,
        };
        if (StoredData.Of(tensor) is { } stored)
            alias.ExternalData.Add(stored.ToEntry());
        return alias;
    }

    /// <summary>Converts floating-point elements to FP32.</summary>
    internal static void ToFloats(DataType type, ReadOnlySpan<byte> bytes, Span<float> floats)
    {
        if (type is DataType.Float)
        {
            MemoryMarshal.Cast<byte, float>(bytes).CopyTo(floats);
            return;
        }

        var halves = MemoryMarshal.Cast<byte, ushort>(bytes);
        var doubles = MemoryMarshal.Cast<byte, double>(bytes);
        for (var i = 0; i < floats.Length; i++)
            floats[i] = type switch
            {
                DataType.Float16 => (float)BitConverter.UInt16BitsToHalf(halves[i]),
                DataType.Bfloat16 => BitConverter.Int32BitsToSingle(halves[i] << 16),
                _ => (float)doubles[i],
            };
    }

    private static TensorProto Create(
        string name,
        DataType type,
        IEnumerable<long> shape,
        ReadOnlySpan<byte> bytes
    ) =>
        new()
        {
            Name = name,
            DataType = (int)type,
            Dims = { shape },
            RawData = ByteString.CopyFrom(bytes),
        };
}
