using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Services.Features.Inputs;

/// <summary>Handles missing-value sentinels: NaN, the minimum INT64 and the empty string.</summary>
internal static class MissingElements
{
    /// <summary>Checks whether a tensor has missing values.</summary>
    public static bool Any(InferenceTensor tensor)
    {
        foreach (var isMissing in Of(tensor))
        {
            if (isMissing)
                return true;
        }
        return false;
    }

    /// <summary>Replaces the missing elements of a request tensor with looked-up values.</summary>
    public static InferenceTensor Fill(InferenceTensor sent, InferenceTensor found)
    {
        var size = TensorDatatypes.SizeOf(sent.Datatype) ?? 0;
        var ours = sent.Data.Span;
        var theirs = found.Data.Span;
        var filled = new ArrayBufferWriter<byte>(Math.Max(1, theirs.Length));
        foreach (var isMissing in Of(sent))
        {
            var own = Take(ref ours, size);
            var other = Take(ref theirs, size);
            filled.Write(isMissing ? other : own);
        }
        return sent with { Data = filled.WrittenMemory };
    }

    /// <summary>Returns for each element whether it is missing; empty for a datatype without missing values.</summary>
    public static bool[] Of(InferenceTensor tensor)
    {
        var data = tensor.Data.Span;
        switch (tensor.Datatype)
        {
            case "FP32":
                return Array.ConvertAll(
                    MemoryMarshal.Cast<byte, float>(data).ToArray(),
                    float.IsNaN
                );
            case "FP64":
                return Array.ConvertAll(
                    MemoryMarshal.Cast<byte, double>(data).ToArray(),
                    double.IsNaN
                );
            case "INT64":
                return Array.ConvertAll(MemoryMarshal.Cast<byte, long>(data).ToArray(), value =>
                    value == long.MinValue
                );
            case TensorDatatypes.Bytes:
                List<bool> texts = [];
                while (data.Length >= sizeof(uint))
                    texts.Add(Take(ref data, 0).Length == sizeof(uint));
                return [.. texts];
            default:
                return [];
        }
    }

    private static ReadOnlySpan<byte> Take(ref ReadOnlySpan<byte> data, int size)
    {
        if (size == 0)
            size = (int)
                Math.Min(
                    data.Length,
                    sizeof(uint) + (long)BinaryPrimitives.ReadUInt32LittleEndian(data)
                );
        var element = data[..Math.Min(size, data.Length)];
        data = data[element.Length..];
        return element;
    }
}
