using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>Converts a multidimensional array, such as <c>float[,]</c>, whose elements .NET stores in row-major order.</summary>
internal sealed class GridValue<T, TArray> : TensorValue<TArray>
    where T : unmanaged
    where TArray : class
{
    public override long Count(TArray value) => ((Array)(object)value).LongLength;

    public override long[] Dimensions(TArray value)
    {
        var array = (Array)(object)value;
        return [.. Enumerable.Range(0, array.Rank).Select(array.GetLongLength)];
    }

    public override void Write(TArray value, IBufferWriter<byte> target) =>
        target.Write(Bytes((Array)(object)value));

    public override TArray Read(ReadOnlySpan<byte> data, ref int at, ReadOnlySpan<long> row)
    {
        if (row.Length != typeof(TArray).GetArrayRank())
            throw new InvalidOperationException(
                $"a row of shape [{string.Join(',', row.ToArray())}] can't be converted to {typeof(TArray).Name}, which has a different number of dimensions."
            );
        var array = Array.CreateInstance(typeof(T), row.ToArray());
        var bytes = Bytes(array);
        data.Slice(at, bytes.Length).CopyTo(bytes);
        at += bytes.Length;
        return (TArray)(object)array;
    }

    private static Span<byte> Bytes(Array array) =>
        MemoryMarshal.CreateSpan(
            ref MemoryMarshal.GetArrayDataReference(array),
            checked(array.Length * Unsafe.SizeOf<T>())
        );
}
