using System.Runtime.InteropServices;
using OrleansMl.Updates.Safetensors;
using static System.FormattableString;

namespace OrleansMl.Updates.Secure;

/// <summary>The protocol's wire format: safetensors files of bytes and device numbers, which any language can read and write.</summary>
internal sealed class SecurePacket(SafetensorsFile file)
{
    /// <summary>Parses a packet.</summary>
    /// <exception cref="InvalidDataException">The content is not valid safetensors.</exception>
    public static SecurePacket Read(ReadOnlyMemory<byte> content)
    {
        using var stream = new MemoryStream(content.ToArray(), writable: false);
        return new SecurePacket(SafetensorsReader.Read(stream));
    }

    /// <summary>Serializes a packet.</summary>
    public static byte[] Write(params IReadOnlyList<SafetensorsTensor> tensors)
    {
        using var stream = new MemoryStream();
        SafetensorsWriter.Write(stream, new SafetensorsFile(tensors));
        return stream.ToArray();
    }

    /// <summary>An array of rows of bytes.</summary>
    public static SafetensorsTensor Rows(string name, int width, ReadOnlyMemory<byte> bytes) =>
        new(name, SafetensorsType.U8, [bytes.Length / width, width], bytes);

    /// <summary>Creates an integer array.</summary>
    public static SafetensorsTensor Numbers(string name, ReadOnlySpan<long> numbers) =>
        new(name, SafetensorsType.I64, [numbers.Length], MemoryMarshal.AsBytes(numbers).ToArray());

    /// <summary>Reads rows.</summary>
    /// <param name="name">The array's name.</param>
    /// <param name="rows">The required row count.</param>
    /// <param name="width">Bytes per row.</param>
    /// <exception cref="InvalidDataException">The array is missing or has the wrong type or shape.</exception>
    public ReadOnlyMemory<byte> Rows(string name, int rows, int width)
    {
        var tensor = file.Get(name);
        if (
            tensor.Type is not SafetensorsType.U8
            || tensor.Shape is not [var r, var w]
            || r != rows
            || w != width
        )
            throw new InvalidDataException(
                Invariant(
                    $"The array '{name}' has type {tensor.Type} and shape [{string.Join(", ", tensor.Shape)}]; expected type U8 and shape [{rows}, {width}]."
                )
            );
        return tensor.Data;
    }

    /// <summary>An array's bytes, or null.</summary>
    public ReadOnlyMemory<byte>? Find(string name) => file.Find(name)?.Data;

    /// <summary>Reads an integer array.</summary>
    /// <exception cref="InvalidDataException">The array is missing or has the wrong type or shape.</exception>
    public long[] Numbers(string name)
    {
        var tensor = file.Get(name);
        if (tensor.Type is not SafetensorsType.I64 || tensor.Shape.Count != 1)
            throw new InvalidDataException(
                $"The array '{name}' has type {tensor.Type} and shape [{string.Join(", ", tensor.Shape)}]; expected a one-dimensional array of type I64."
            );
        return MemoryMarshal.Cast<byte, long>(tensor.Data.Span).ToArray();
    }

    /// <summary>Reads device numbers.</summary>
    /// <exception cref="InvalidDataException">The array is missing, malformed or not strictly ascending.</exception>
    public long[] Devices(string name)
    {
        var devices = Numbers(name);
        for (var i = 1; i < devices.Length; i++)
            if (devices[i] <= devices[i - 1])
                throw new InvalidDataException(
                    Invariant(
                        $"'{name}' lists device {devices[i]} after device {devices[i - 1]}; expected device numbers in increasing order."
                    )
                );
        return devices;
    }
}
