using System.Buffers.Binary;
using System.Numerics;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Sequences;

/// <summary>Builds a sequence's state before its first request.</summary>
public static class InitialState
{
    /// <summary>Creates the initial state tensors, named after the inputs they feed.</summary>
    /// <exception cref="InvalidInputException">The values do not match the shape or datatype.</exception>
    public static IReadOnlyList<InferenceTensor> Of(SequencePolicy policy, ModelSignature signature)
    {
        ArgumentNullException.ThrowIfNull(policy);
        ArgumentNullException.ThrowIfNull(signature);
        return
        [
            .. policy.States.Select(state =>
                Of(state, signature.Inputs.First(tensor => tensor.Name == state.Input))
            ),
        ];
    }

    /// <summary>Returns a state tensor's initial size in bytes, or <see cref="long.MaxValue"/> on overflow.</summary>
    internal static long BytesOf(SequenceStateSpec state, TensorSignature input)
    {
        var bytes = ElementBytes(input.Datatype);
        foreach (var dimension in ShapeOf(state, input))
        {
            if (bytes > int.MaxValue / Math.Max(1, dimension))
                return int.MaxValue;
            bytes *= dimension;
        }
        return bytes;
    }

    private static InferenceTensor Of(SequenceStateSpec state, TensorSignature input)
    {
        var shape = ShapeOf(state, input);
        var data = new byte[BytesOf(state, input)];
        if (state.Initial is { } values)
            Fill(state.Input, input.Datatype, values, data);
        return new InferenceTensor
        {
            Name = input.Name,
            Datatype = input.Datatype,
            Shape = shape,
            Data = data,
        };
    }

    private static long[] ShapeOf(SequenceStateSpec state, TensorSignature input) =>
        [.. state.Shape ?? input.Shape.Select(dimension => dimension < 0 ? 1 : dimension)];

    // An empty string is just its length prefix.
    private static long ElementBytes(string datatype) =>
        TensorDatatypes.SizeOf(datatype) is > 0 and var size ? size : sizeof(uint);

    private static void Fill(
        string input,
        string datatype,
        IReadOnlyList<double> values,
        Span<byte> data
    )
    {
        var size = (int)ElementBytes(datatype);
        var elements = data.Length / size;
        if (values.Count != 1 && values.Count != elements)
            throw new InvalidInputException(
                $"sequences.states: input '{input}' needs either a single initial value or one per element ({elements} values), got {values.Count}."
            );
        for (var i = 0; i < elements; i++)
        {
            var value = values[values.Count == 1 ? 0 : i];
            if (!TryWrite(datatype, value, data[(i * size)..]))
                throw new InvalidInputException(
                    $"sequences.states: the initial value {value} of input '{input}' is not a valid {datatype}."
                );
        }
    }

    private static bool TryWrite(string datatype, double value, Span<byte> to)
    {
        switch (datatype)
        {
            case "FP64":
                BinaryPrimitives.WriteDoubleLittleEndian(to, value);
                return true;
            case "FP32":
                BinaryPrimitives.WriteSingleLittleEndian(to, (float)value);
                return float.IsFinite((float)value);
            case "FP16":
                BinaryPrimitives.WriteHalfLittleEndian(to, (Half)value);
                return Half.IsFinite((Half)value);
            case "BF16":
                // Keep the float's upper half, rounding to nearest even. Only the largest finite values overflow to infinity.
                var bits = BitConverter.SingleToUInt32Bits((float)value);
                bits += 0x7FFF + ((bits >> 16) & 1);
                BinaryPrimitives.WriteUInt16LittleEndian(to, (ushort)(bits >> 16));
                return ((bits >> 16) & 0x7F80) != 0x7F80;
            case "BOOL":
                to[0] = value == 0 ? (byte)0 : (byte)1;
                return value is 0 or 1;
            default:
                return TryWriteInteger(datatype, value, to);
        }
    }

    private static bool TryWriteInteger(string datatype, double value, Span<byte> to) =>
        value == Math.Truncate(value)
        && datatype switch
        {
            "INT8" => TryWrite<sbyte>((Int128)value, to),
            "UINT8" => TryWrite<byte>((Int128)value, to),
            "INT16" => TryWrite<short>((Int128)value, to),
            "UINT16" => TryWrite<ushort>((Int128)value, to),
            "INT32" => TryWrite<int>((Int128)value, to),
            "UINT32" => TryWrite<uint>((Int128)value, to),
            "INT64" => TryWrite<long>((Int128)value, to),
            "UINT64" => TryWrite<ulong>((Int128)value, to),
            _ => false,
        };

    private static bool TryWrite<T>(Int128 value, Span<byte> to)
        where T : IBinaryInteger<T>
    {
        var fitting = T.CreateTruncating(value);
        fitting.WriteLittleEndian(to);
        return Int128.CreateTruncating(fitting) == value;
    }
}
