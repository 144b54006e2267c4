using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace OrleansMl.Core.Datasets.Arrays;

/// <summary>One row's value in a tensor column: integers or floats in row-major order. It must not be changed.</summary>
public sealed class TensorCell
{
    /// <summary>The largest number of dimensions.</summary>
    public const int MaxRank = 8;

    private const int HeaderBytes = 2;

    public TensorCell(int[] shape, long[] integers)
    {
        Shape = shape;
        Integers = integers;
    }

    public TensorCell(int[] shape, float[] floats)
    {
        Shape = shape;
        Floats = floats;
    }

    /// <summary>The dimensions. An empty cell may have fewer than its column, because <c>[]</c> does not show its rank.</summary>
    public int[] Shape { get; }

    /// <summary>The elements, or null if they are floats.</summary>
    public long[]? Integers { get; }

    /// <summary>The elements, or null if they are integers.</summary>
    public float[]? Floats { get; }

    /// <summary>The number of elements.</summary>
    public int Length => Integers?.Length ?? Floats!.Length;

    /// <summary>The length of <see cref="ToBytes"/>.</summary>
    public int ByteLength => HeaderBytes + (Shape.Length * sizeof(int)) + Data.Length;

    private ReadOnlySpan<byte> Data =>
        Integers is null
            ? MemoryMarshal.AsBytes<float>(Floats)
            : MemoryMarshal.AsBytes<long>(Integers);

    /// <summary>An element, rounded if it is an integer beyond 2^53.</summary>
    public double this[int index] => Integers is null ? Floats![index] : (double)Integers[index];

    /// <summary>Reads the result of <see cref="ToBytes"/>.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a tensor.</exception>
    public static TensorCell FromBytes(ReadOnlySpan<byte> bytes)
    {
        if (
            bytes is not [sizeof(float) or sizeof(long), > 0 and <= MaxRank, ..]
            || bytes.Length < HeaderBytes + (bytes[1] * sizeof(int))
        )
            throw new InvalidDataException("A stored tensor is damaged: its header is invalid.");

        var shape = MemoryMarshal.Cast<byte, int>(bytes[HeaderBytes..])[..bytes[1]].ToArray();
        var data = bytes[(HeaderBytes + (shape.Length * sizeof(int)))..];
        if (shape.Aggregate((double)bytes[0], (size, length) => size * length) != data.Length)
            throw new InvalidDataException(
                "A stored tensor is damaged: its size differs from its shape."
            );

        return bytes[0] == sizeof(long)
            ? new(shape, MemoryMarshal.Cast<byte, long>(data).ToArray())
            : new(shape, MemoryMarshal.Cast<byte, float>(data).ToArray());
    }

    /// <summary>Returns the stored form: the size of an element, the rank, the dimensions and the elements, all little-endian.</summary>
    public byte[] ToBytes()
    {
        var bytes = new byte[ByteLength];
        bytes[0] = (byte)(Integers is null ? sizeof(float) : sizeof(long));
        bytes[1] = (byte)Shape.Length;
        foreach (var (axis, length) in Shape.Index())
            BinaryPrimitives.WriteInt32LittleEndian(
                bytes.AsSpan(HeaderBytes + (axis * sizeof(int))),
                length
            );
        Data.CopyTo(bytes.AsSpan(bytes.Length - Data.Length));
        return bytes;
    }

    /// <summary>Returns the length of a dimension; 0 for one that an empty cell lacks.</summary>
    public int LengthOf(int axis) => axis < Shape.Length ? Shape[axis] : 0;

    /// <summary>Returns the elements as nested JSON arrays.</summary>
    public override string ToString() => TensorText.Format(this);
}
