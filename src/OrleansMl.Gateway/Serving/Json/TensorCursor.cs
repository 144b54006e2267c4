using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Gateway.Serving.Json;

/// <summary>
/// Reads a tensor's elements sequentially and writes them as JSON. NaN and infinities become null; invalid UTF-8 throws an
/// <see cref="InvalidInputException"/>.
/// </summary>
internal ref struct TensorCursor(ReadOnlySpan<byte> data, string datatype, string name)
{
    private ReadOnlySpan<byte> _rest = data;
    private readonly string _datatype = datatype;
    private readonly string _name = name;

    public TensorCursor(InferenceTensor tensor)
        : this(tensor.Data.Span, tensor.Datatype, tensor.Name) { }

    public readonly bool AtEnd => _rest.IsEmpty;

    public void WriteNext(Utf8JsonWriter writer)
    {
        switch (_datatype)
        {
            case "FP32":
                WriteNumber(writer, BinaryPrimitives.ReadSingleLittleEndian(_rest));
                Advance(4);
                break;
            case "FP64":
                var number = BinaryPrimitives.ReadDoubleLittleEndian(_rest);
                if (double.IsFinite(number))
                    writer.WriteNumberValue(number);
                else
                    writer.WriteNullValue();
                Advance(8);
                break;
            case "FP16":
                WriteNumber(writer, (float)BinaryPrimitives.ReadHalfLittleEndian(_rest));
                Advance(2);
                break;
            case "BF16":
                WriteNumber(writer, NextBFloat16());
                break;
            case "BOOL":
                writer.WriteBooleanValue(_rest[0] != 0);
                Advance(1);
                break;
            case "BYTES":
                writer.WriteStringValue(NextUtf8());
                break;
            case "UINT64":
                writer.WriteNumberValue(BinaryPrimitives.ReadUInt64LittleEndian(_rest));
                Advance(8);
                break;
            default:
                writer.WriteNumberValue(NextInteger());
                break;
        }
    }

    /// <summary>Reads the next element of a floating-point tensor.</summary>
    public double NextNumber()
    {
        double value;
        switch (_datatype)
        {
            case "FP32":
                value = BinaryPrimitives.ReadSingleLittleEndian(_rest);
                Advance(4);
                break;
            case "FP64":
                value = BinaryPrimitives.ReadDoubleLittleEndian(_rest);
                Advance(8);
                break;
            case "FP16":
                value = (double)BinaryPrimitives.ReadHalfLittleEndian(_rest);
                Advance(2);
                break;
            case "BF16":
                value = NextBFloat16();
                break;
            case "UINT64":
                value = BinaryPrimitives.ReadUInt64LittleEndian(_rest);
                Advance(8);
                break;
            default:
                value = NextInteger();
                break;
        }
        return value;
    }

    /// <summary>Reads the next BYTES, BOOL or integer element as a string.</summary>
    public string NextText()
    {
        switch (_datatype)
        {
            case "BYTES":
                return Encoding.UTF8.GetString(NextUtf8());
            case "BOOL":
                var flag = _rest[0] != 0;
                Advance(1);
                return flag ? "true" : "false";
            default:
                return NextInteger().ToString(CultureInfo.InvariantCulture);
        }
    }

    // bfloat16 is the upper half of a float32.
    private float NextBFloat16()
    {
        var bits = (uint)BinaryPrimitives.ReadUInt16LittleEndian(_rest) << 16;
        Advance(2);
        return BitConverter.UInt32BitsToSingle(bits);
    }

    private long NextInteger()
    {
        var (value, size) = _datatype switch
        {
            "UINT8" => (_rest[0], 1),
            "INT8" => (unchecked((sbyte)_rest[0]), 1),
            "UINT16" => (BinaryPrimitives.ReadUInt16LittleEndian(_rest), 2),
            "INT16" => (BinaryPrimitives.ReadInt16LittleEndian(_rest), 2),
            "UINT32" => (BinaryPrimitives.ReadUInt32LittleEndian(_rest), 4),
            "INT32" => (BinaryPrimitives.ReadInt32LittleEndian(_rest), 4),
            "INT64" => (BinaryPrimitives.ReadInt64LittleEndian(_rest), 8),
            _ => throw new InvalidOperationException(
                $"A tensor of datatype '{_datatype}' does not contain integers."
            ),
        };
        Advance(size);
        return value;
    }

    private ReadOnlySpan<byte> NextBytes()
    {
        var length = (int)BinaryPrimitives.ReadUInt32LittleEndian(_rest);
        var bytes = _rest.Slice(sizeof(uint), length);
        Advance(sizeof(uint) + length);
        return bytes;
    }

    // Substituting replacement characters would corrupt the prediction.
    private ReadOnlySpan<byte> NextUtf8()
    {
        var text = NextBytes();
        return Utf8.IsValid(text)
            ? text
            : throw new InvalidInputException(
                $"output '{_name}': the model returned bytes that are not valid UTF-8 and cannot be represented in JSON. Request binary output instead. For /v2/models/MODEL/infer, set \"parameters\": {{\"binary_data_output\": true}}. For a job's result, send the header Accept: {InferenceResponder.OctetStream}."
            );
    }

    private void Advance(int bytes) => _rest = _rest[bytes..];

    private static void WriteNumber(Utf8JsonWriter writer, float value)
    {
        if (float.IsFinite(value))
            writer.WriteNumberValue(value);
        else
            writer.WriteNullValue();
    }
}
