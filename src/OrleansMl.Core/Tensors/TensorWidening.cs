using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Tensors;

/// <summary>Losslessly widens numeric tensors to a model's input datatype, so that existing callers keep working when a newer version takes a wider type.</summary>
public static class TensorWidening
{
    // Digits: the bits of integer precision that the type represents exactly.
    private static readonly Dictionary<string, (int Digits, bool HasSign, bool IsWhole)> Numbers =
        new(StringComparer.Ordinal)
        {
            ["BOOL"] = (1, false, true),
            ["UINT8"] = (8, false, true),
            ["INT8"] = (7, true, true),
            ["UINT16"] = (16, false, true),
            ["INT16"] = (15, true, true),
            ["UINT32"] = (32, false, true),
            ["INT32"] = (31, true, true),
            ["UINT64"] = (64, false, true),
            ["INT64"] = (63, true, true),
            ["FP16"] = (11, true, false),
            ["FP32"] = (24, true, false),
            ["FP64"] = (53, true, false),
        };

    /// <summary>Checks whether one datatype can be widened to another.</summary>
    public static bool Widens(string from, string to) =>
        from != to
        && Numbers.TryGetValue(from, out var less)
        && Numbers.TryGetValue(to, out var more)
        && more.Digits >= less.Digits
        && (more.HasSign || !less.HasSign)
        && (less.IsWhole || !more.IsWhole);

    /// <summary>Converts a tensor to a wider datatype, or returns it unchanged if that is not possible.</summary>
    public static InferenceTensor Widen(InferenceTensor tensor, string datatype)
    {
        ArgumentNullException.ThrowIfNull(tensor);
        if (tensor.Datatype == datatype || !Widens(tensor.Datatype, datatype))
            return tensor;
        var data = tensor.Data.Span;
        return tensor with
        {
            Datatype = datatype,
            Data = tensor.Datatype switch
            {
                "BOOL" or "UINT8" => From<byte>(data, datatype),
                "INT8" => From<sbyte>(data, datatype),
                "UINT16" => From<ushort>(data, datatype),
                "INT16" => From<short>(data, datatype),
                "UINT32" => From<uint>(data, datatype),
                "INT32" => From<int>(data, datatype),
                "FP16" => From<Half>(data, datatype),
                _ => From<float>(data, datatype),
            },
        };
    }

    private static byte[] From<T>(ReadOnlySpan<byte> data, string datatype)
        where T : unmanaged, INumberBase<T> =>
        datatype switch
        {
            "UINT8" => Copy<T, byte>(data),
            "INT8" => Copy<T, sbyte>(data),
            "UINT16" => Copy<T, ushort>(data),
            "INT16" => Copy<T, short>(data),
            "UINT32" => Copy<T, uint>(data),
            "INT32" => Copy<T, int>(data),
            "UINT64" => Copy<T, ulong>(data),
            "INT64" => Copy<T, long>(data),
            "FP16" => Copy<T, Half>(data),
            "FP32" => Copy<T, float>(data),
            _ => Copy<T, double>(data),
        };

    private static byte[] Copy<TFrom, TTo>(ReadOnlySpan<byte> data)
        where TFrom : unmanaged, INumberBase<TFrom>
        where TTo : unmanaged, INumberBase<TTo>
    {
        var from = MemoryMarshal.Cast<byte, TFrom>(data);
        var copy = new byte[from.Length * Unsafe.SizeOf<TTo>()];
        var to = MemoryMarshal.Cast<byte, TTo>(copy.AsSpan());
        for (var i = 0; i < from.Length; i++)
            to[i] = TTo.CreateTruncating(from[i]);
        return copy;
    }
}
