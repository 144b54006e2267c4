using System.Buffers;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Services.Monitoring;

/// <summary>Tensors that wait in a queue. Their values are packed into one array, because the garbage collector moves every object that waits.</summary>
internal readonly struct TensorCopy(TensorCopy.Header[] headers, byte[] data)
{
    // The pool keeps far fewer arrays than a queue holds, so it is worthwhile only for the large object heap.
    private const int MinPooledBytes = 85_000;

    // A model's requests mostly have the same headers, which are larger than a row's values.
    private static readonly Header[]?[] Recent = new Header[256][];

    public static long SizeOf(IReadOnlyList<InferenceTensor> tensors)
    {
        var bytes = 0L;
        for (var i = 0; i < tensors.Count; i++)
            bytes += tensors[i].Data.Length;
        return bytes;
    }

    public static TensorCopy Of(IReadOnlyList<InferenceTensor> tensors)
    {
        var size = checked((int)SizeOf(tensors) + (tensors.Count * sizeof(int)));
        var bytes = size < MinPooledBytes ? new byte[size] : ArrayPool<byte>.Shared.Rent(size);
        var rest = bytes.AsSpan();
        for (var i = 0; i < tensors.Count; i++)
        {
            var values = tensors[i].Data.Span;
            MemoryMarshal.Write(rest, values.Length);
            values.CopyTo(rest[sizeof(int)..]);
            rest = rest[(sizeof(int) + values.Length)..];
        }
        return new TensorCopy(tensors.Count == 0 ? [] : FindHeaders(tensors), bytes);
    }

    /// <summary>Returns tensors that are valid until <see cref="Release"/>.</summary>
    public InferenceTensor[] Read()
    {
        var tensors = new InferenceTensor[headers.Length];
        var at = 0;
        for (var i = 0; i < tensors.Length; i++)
        {
            var length = MemoryMarshal.Read<int>(data.AsSpan(at));
            tensors[i] = new InferenceTensor
            {
                Name = headers[i].Name,
                Datatype = headers[i].Datatype,
                Shape = headers[i].Shape,
                Data = data.AsMemory(at + sizeof(int), length),
            };
            at += sizeof(int) + length;
        }
        return tensors;
    }

    /// <summary>Allows the memory to be reused. Call it at most once.</summary>
    public void Release()
    {
        if (data.Length >= MinPooledBytes)
            ArrayPool<byte>.Shared.Return(data);
    }

    private static Header[] FindHeaders(IReadOnlyList<InferenceTensor> tensors)
    {
        var slot =
            (uint)HashCode.Combine(tensors.Count, tensors[0].Name, tensors[^1].Name)
            % Recent.Length;
        var recent = Recent[slot];
        var isSame = recent?.Length == tensors.Count;
        for (var i = 0; isSame && i < tensors.Count; i++)
            isSame = recent![i].Describes(tensors[i]);
        return isSame
            ? recent!
            : Recent[slot] = [
                .. tensors.Select(tensor => new Header(
                    tensor.Name,
                    tensor.Datatype,
                    [.. tensor.Shape]
                )),
            ];
    }

    internal readonly record struct Header(string Name, string Datatype, long[] Shape)
    {
        public bool Describes(InferenceTensor tensor) =>
            tensor.Name == Name && tensor.Datatype == Datatype && Shape.SequenceEqual(tensor.Shape);
    }
}
