using System.Buffers;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Services.Monitoring;

/// <summary>Tensors that wait in a queue. They are packed into two arrays, because the garbage collector moves every object that waits.</summary>
internal readonly struct TensorCopy(TensorCopy.Header[] headers, byte[] data)
{
    // The pool keeps far fewer arrays than a queue holds, so it is worthwhile only for the large object heap.
    private const int MinPooledBytes = 85_000;

    private static readonly long[] OneValue = [1];
    private static readonly long[] OneCell = [1, 1];

    public static long SizeOf(IReadOnlyList<InferenceTensor> tensors)
    {
        var bytes = 0L;
        for (var i = 0; i < tensors.Count; i++)
            bytes += tensors[i].Data.Length;
        return bytes;
    }

    public static TensorCopy Of(IReadOnlyList<InferenceTensor> tensors)
    {
        var size = checked((int)SizeOf(tensors));
        var bytes = size < MinPooledBytes ? new byte[size] : ArrayPool<byte>.Shared.Rent(size);
        var copied = new Header[tensors.Count];
        var rest = bytes.AsSpan();
        for (var i = 0; i < copied.Length; i++)
        {
            var tensor = tensors[i];
            var shape = tensor.Shape switch
            {
                [1] => OneValue,
                [1, 1] => OneCell,
                var other => other.ToArray(),
            };
            copied[i] = new Header(tensor.Name, tensor.Datatype, shape, tensor.Data.Length);
            tensor.Data.Span.CopyTo(rest);
            rest = rest[tensor.Data.Length..];
        }
        return new TensorCopy(copied, bytes);
    }

    /// <summary>Returns tensors that are valid until <see cref="Release"/>.</summary>
    public InferenceTensor[] Read()
    {
        var tensors = new InferenceTensor[headers.Length];
        var at = 0;
        for (var i = 0; i < tensors.Length; i++)
        {
            var header = headers[i];
            tensors[i] = new InferenceTensor
            {
                Name = header.Name,
                Datatype = header.Datatype,
                Shape = header.Shape,
                Data = data.AsMemory(at, header.Length),
            };
            at += header.Length;
        }
        return tensors;
    }

    /// <summary>Allows the memory to be reused. Call it at most once.</summary>
    public void Release()
    {
        if (data.Length >= MinPooledBytes)
            ArrayPool<byte>.Shared.Return(data);
    }

    [StructLayout(LayoutKind.Auto)]
    internal readonly record struct Header(string Name, string Datatype, long[] Shape, int Length);
}
