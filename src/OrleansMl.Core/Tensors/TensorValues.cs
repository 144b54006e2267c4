using System.Buffers.Binary;
using System.Numerics;
using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Tensors;

/// <summary>Converts tensor elements to and from numbers and strings.</summary>
public static class TensorValues
{
    /// <summary>Encodes strings in the BYTES layout.</summary>
    public static byte[] OfTexts(params IEnumerable<string> texts) =>
        OfBytes([.. texts.Select(Encoding.UTF8.GetBytes)]);

    /// <summary>Returns the data of a BYTES tensor with these elements.</summary>
    public static byte[] OfBytes(IReadOnlyList<byte[]> elements)
    {
        ArgumentNullException.ThrowIfNull(elements);
        var data = new byte[elements.Sum(element => sizeof(uint) + element.Length)];
        var rest = data.AsSpan();
        foreach (var element in elements)
        {
            BinaryPrimitives.WriteInt32LittleEndian(rest, element.Length);
            element.CopyTo(rest[sizeof(uint)..]);
            rest = rest[(sizeof(uint) + element.Length)..];
        }
        return data;
    }

    /// <summary>Returns the elements of a validated BYTES tensor without copying them.</summary>
    public static IReadOnlyList<ReadOnlyMemory<byte>> Elements(InferenceTensor tensor)
    {
        ArgumentNullException.ThrowIfNull(tensor);
        List<ReadOnlyMemory<byte>> elements = [];
        var rest = tensor.Data;
        while (!rest.IsEmpty)
        {
            var length = BinaryPrimitives.ReadInt32LittleEndian(rest.Span);
            elements.Add(rest.Slice(sizeof(uint), length));
            rest = rest[(sizeof(uint) + length)..];
        }
        return elements;
    }

    /// <summary>Decodes the first strings of a tensor.</summary>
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

    /// <summary>Returns all elements as numbers in row-major order.</summary>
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

    /// <summary>Writes one element: <paramref name="number"/> for floating-point datatypes, otherwise <paramref name="whole"/>.</summary>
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
                // BF16 is the upper half of a float.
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
