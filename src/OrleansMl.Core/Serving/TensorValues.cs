using System.Buffers.Binary;
using System.Numerics;
using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving;

/// <summary>A tensor's elements as numbers and texts, and back.</summary>
public static class TensorValues
{
    /// <summary>Texts as a tensor has them.</summary>
    public static byte[] OfTexts(params IEnumerable<string> texts)
    {
        ArgumentNullException.ThrowIfNull(texts);
        List<byte> data = [];
        Span<byte> length = stackalloc byte[sizeof(uint)];
        foreach (var text in texts)
        {
            var utf8 = Encoding.UTF8.GetBytes(text);
            BinaryPrimitives.WriteUInt32LittleEndian(length, (uint)utf8.Length);
            data.AddRange(length);
            data.AddRange(utf8);
        }
        return [.. data];
    }

    /// <summary>The first texts of a tensor.</summary>
    internal static string[] Texts(InferenceTensor tensor, int count, Encoding encoding)
    {
        var texts = new string[count];
        var data = tensor.Data.Span;
        for (var i = 0; i < count; i++)
        {
            var length = (int)BinaryPrimitives.ReadUInt32LittleEndian(data);
            texts[i] = encoding.GetString(data.Slice(sizeof(uint), length));
            data = data[(sizeof(uint) + length)..];
        }
        return texts;
    }

    /// <summary>All of a tensor's elements as numbers, rows one after the other.</summary>
    internal static double[] Numbers(InferenceTensor tensor)
    {
        var data = tensor.Data.Span;
        return tensor.Datatype switch
        {
            "FP32" => Convert<float>(data),
            "FP64" => MemoryMarshal.Cast<byte, double>(data).ToArray(),
            "FP16" => Convert<Half>(data),
            "UINT8" => Convert<byte>(data),
            "UINT16" => Convert<ushort>(data),
            "UINT32" => Convert<uint>(data),
            "UINT64" => Convert<ulong>(data),
            "INT8" => Convert<sbyte>(data),
            "INT16" => Convert<short>(data),
            "INT32" => Convert<int>(data),
            "INT64" => Convert<long>(data),
            _ => throw new InvalidInputException(
                $"'{tensor.Name}' has the non-numeric datatype {tensor.Datatype}."
            ),
        };
    }

    /// <summary>Writes one element: <paramref name="number"/> where the datatype has fractions, else <paramref name="whole"/>.</summary>
    internal static void Write(string datatype, Span<byte> target, double number, long whole)
    {
        switch (datatype)
        {
            case "FP32":
                BinaryPrimitives.WriteSingleLittleEndian(target, (float)number);
                break;
            case "FP64":
                BinaryPrimitives.WriteDoubleLittleEndian(target, number);
                break;
            case "FP16":
                BinaryPrimitives.WriteHalfLittleEndian(target, (Half)number);
                break;
            case "BF16":
                // The upper half of a single.
                BinaryPrimitives.WriteUInt16LittleEndian(
                    target,
                    (ushort)(BitConverter.SingleToUInt32Bits((float)number) >> 16)
                );
                break;
            default:
                Span<byte> bytes = stackalloc byte[sizeof(long)];
                BinaryPrimitives.WriteInt64LittleEndian(bytes, whole);
                bytes[..target.Length].CopyTo(target);
                break;
        }
    }

    private static double[] Convert<T>(ReadOnlySpan<byte> data)
        where T : unmanaged, INumberBase<T>
    {
        var values = MemoryMarshal.Cast<byte, T>(data);
        var numbers = new double[values.Length];
        TensorPrimitives.ConvertSaturating(values, numbers);
        return numbers;
    }
}
