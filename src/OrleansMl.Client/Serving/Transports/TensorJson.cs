using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using OrleansMl.Client.Serving.Typed;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using static System.FormattableString;

namespace OrleansMl.Client.Serving.Transports;

/// <summary>Writes a tensor's elements as JSON, flat.</summary>
internal static class TensorJson
{
    /// <exception cref="InvalidInputException">The tensor contains NaN or infinity, or its datatype cannot be written as JSON.</exception>
    public static void Write(Utf8JsonWriter writer, InferenceTensor tensor)
    {
        var data = tensor.Data.Span;
        switch (tensor.Datatype)
        {
            case "UINT8":
                foreach (var value in data)
                    writer.WriteNumberValue((uint)value);
                break;
            case "INT8":
                foreach (var value in MemoryMarshal.Cast<byte, sbyte>(data))
                    writer.WriteNumberValue(value);
                break;
            case "UINT16":
                foreach (var value in MemoryMarshal.Cast<byte, ushort>(data))
                    writer.WriteNumberValue((uint)value);
                break;
            case "INT16":
                foreach (var value in MemoryMarshal.Cast<byte, short>(data))
                    writer.WriteNumberValue(value);
                break;
            case "UINT32":
                foreach (var value in MemoryMarshal.Cast<byte, uint>(data))
                    writer.WriteNumberValue(value);
                break;
            case "INT32":
                foreach (var value in MemoryMarshal.Cast<byte, int>(data))
                    writer.WriteNumberValue(value);
                break;
            case "UINT64":
                foreach (var value in MemoryMarshal.Cast<byte, ulong>(data))
                    writer.WriteNumberValue(value);
                break;
            case "INT64":
                foreach (var value in MemoryMarshal.Cast<byte, long>(data))
                    writer.WriteNumberValue(value);
                break;
            case "FP16":
                foreach (var value in MemoryMarshal.Cast<byte, Half>(data))
                    writer.WriteNumberValue(Finite(tensor, (float)value));
                break;
            case "FP32":
                foreach (var value in MemoryMarshal.Cast<byte, float>(data))
                    writer.WriteNumberValue(Finite(tensor, value));
                break;
            case "FP64":
                foreach (var value in MemoryMarshal.Cast<byte, double>(data))
                    writer.WriteNumberValue(Finite(tensor, value));
                break;
            case "BOOL":
                foreach (var value in data)
                    writer.WriteBooleanValue(value != 0);
                break;
            case "BYTES":
                for (var at = 0; at < data.Length; )
                    WriteBytes(writer, FileValue.Instance.Read(data, ref at, []));
                break;
            default:
                throw new InvalidInputException(
                    $"tensor '{tensor.Name}' has type '{tensor.Datatype}', expected BOOL, UINT8–64, INT8–64, FP16, FP32, FP64 or BYTES."
                );
        }
    }

    private static void WriteBytes(Utf8JsonWriter writer, ReadOnlySpan<byte> element)
    {
        // JPEG, PNG and WebP files, which a JSON string cannot hold.
        if (
            element is [0xFF, 0xD8, ..] or [0x89, (byte)'P', ..]
            || (element.StartsWith("RIFF"u8) && element.Contains((byte)0))
        )
            writer.WriteBase64StringValue(element);
        else
            writer.WriteStringValue(Encoding.UTF8.GetString(element));
    }

    private static T Finite<T>(InferenceTensor tensor, T value)
        where T : System.Numerics.IFloatingPointIeee754<T> =>
        T.IsFinite(value)
            ? value
            : throw new InvalidInputException(
                Invariant(
                    $"tensor '{tensor.Name}' contains {value}: models accept only finite numbers."
                )
            );
}
