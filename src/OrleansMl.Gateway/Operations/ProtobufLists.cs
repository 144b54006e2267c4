using System.Buffers;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace OrleansMl.Gateway.Operations;

/// <summary>Applies the <see cref="ListLimits"/> to a protobuf message before it is parsed. Malformed bytes are left to the parser.</summary>
internal static class ProtobufLists
{
    // Its lists are a tensor's elements. As numbers, they take at most eight times their bytes.
    private const string TensorContents = "inference.InferTensorContents";

    /// <exception cref="RequestException">400: a list is too long.</exception>
    public static void Check(ReadOnlySequence<byte> message, MessageDescriptor type)
    {
        var total = 0L;
        Check(message, type, ref total);
    }

    // No request type contains itself, so the recursion is as shallow as the protocol.
    private static void Check(
        ReadOnlySequence<byte> message,
        MessageDescriptor type,
        ref long total
    )
    {
        var reader = new SequenceReader<byte>(message);
        var isTensor = type.FullName == TensorContents;
        var items = 0L;
        while (TryReadVarint(ref reader, out var tag))
        {
            var wireType = WireFormat.GetTagWireType((uint)tag);
            if (!TryReadValue(ref reader, wireType, out var value))
                return;

            // The parser keeps unknown fields too.
            var field = type.FindFieldByNumber(WireFormat.GetTagFieldNumber((uint)tag));
            var isNumbers =
                field is
                {
                    IsRepeated: true,
                    FieldType: not (FieldType.Message or FieldType.String or FieldType.Bytes),
                };
            if (isTensor && isNumbers)
                continue;

            // A packed number takes at least one byte.
            var added = isNumbers ? Math.Max(1, value.Length) : 1;
            if ((items += added) > ListLimits.MaxItems && !isTensor)
                throw ListLimits.TooLong(field?.Name ?? type.Name);
            if ((total += added) > ListLimits.MaxTotalItems)
                throw ListLimits.TooManyInAll();
            if (field?.FieldType is FieldType.Message)
                Check(value, field.MessageType, ref total);
        }
    }

    /// <param name="value">The bytes of a length-delimited value; empty for any other.</param>
    private static bool TryReadValue(
        ref SequenceReader<byte> reader,
        WireFormat.WireType wireType,
        out ReadOnlySequence<byte> value
    )
    {
        value = ReadOnlySequence<byte>.Empty;
        return wireType switch
        {
            WireFormat.WireType.Varint => TryReadVarint(ref reader, out _),
            WireFormat.WireType.Fixed32 => reader.TryReadLittleEndian(out int _),
            WireFormat.WireType.Fixed64 => reader.TryReadLittleEndian(out long _),
            // Like the parser, this uses the low 32 bits of a length.
            WireFormat.WireType.LengthDelimited => TryReadVarint(ref reader, out var length)
                && (int)length >= 0
                && reader.TryReadExact((int)length, out value),
            _ => wireType is WireFormat.WireType.StartGroup or WireFormat.WireType.EndGroup,
        };
    }

    private static bool TryReadVarint(ref SequenceReader<byte> reader, out ulong value)
    {
        value = 0;
        for (var shift = 0; shift < 64 && reader.TryRead(out var part); shift += 7)
        {
            value |= (ulong)(part & 0x7F) << shift;
            if (part < 0x80)
                return true;
        }

        return false;
    }
}
