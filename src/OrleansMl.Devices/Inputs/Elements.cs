using System.Collections;
using System.Numerics;
using System.Numerics.Tensors;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using static System.FormattableString;
using TensorElementType = Microsoft.ML.OnnxRuntime.Tensors.TensorElementType;

namespace OrleansMl.Devices.Inputs;

/// <summary>Converts numbers to a tensor's element type, and rejects those that the type cannot hold.</summary>
internal static class Elements
{
    public static TensorElementType ParseType(string datatype) =>
        datatype switch
        {
            "FP16" => TensorElementType.Float16,
            "FP32" => TensorElementType.Float,
            "FP64" => TensorElementType.Double,
            "INT8" => TensorElementType.Int8,
            "INT16" => TensorElementType.Int16,
            "INT32" => TensorElementType.Int32,
            "INT64" => TensorElementType.Int64,
            "UINT8" => TensorElementType.UInt8,
            "BOOL" => TensorElementType.Bool,
            "BYTES" => TensorElementType.String,
            _ => throw new NotSupportedException(
                $"The model has an input of type {datatype}, which this version of OrleansMl.Devices does not support."
            ),
        };

    /// <summary>Returns the elements' bytes. If <paramref name="isOptional"/> is set, missing floating-point values become NaN, and 64-bit integers their minimum.</summary>
    public static byte[] Pack(IList items, TensorElementType type, bool isOptional = false)
    {
        // A type test would also accept sbyte[].
        var bytes = items.GetType() == typeof(byte[]) ? (byte[])items : null;
        return type switch
        {
            TensorElementType.UInt8 when bytes is not null => [.. bytes],
            TensorElementType.Float when bytes is not null => Widen(bytes),
            TensorElementType.Float
                when items is float[] values && TensorPrimitives.IsFiniteAll<float>(values) =>
                MemoryMarshal.AsBytes(values.AsSpan()).ToArray(),
            TensorElementType.Float16 => Pack(items, item => ToReal<Half>(item, isOptional)),
            TensorElementType.Float => Pack(items, item => ToReal<float>(item, isOptional)),
            TensorElementType.Double => Pack(items, item => ToReal<double>(item, isOptional)),
            TensorElementType.Int8 => Pack(items, ToInteger<sbyte>),
            TensorElementType.Int16 => Pack(items, ToInteger<short>),
            TensorElementType.Int32 => Pack(items, ToInteger<int>),
            TensorElementType.Int64 => Pack(items, item =>
                item is null && isOptional ? long.MinValue : ToInteger<long>(item)
            ),
            TensorElementType.UInt8 => Pack(items, ToInteger<byte>),
            _ => Pack(items, ToBoolean),
        };
    }

    private static byte[] Pack<T>(IList items, Func<object?, T> convert)
        where T : unmanaged
    {
        var bytes = new byte[items.Count * Unsafe.SizeOf<T>()];
        var values = MemoryMarshal.Cast<byte, T>(bytes.AsSpan());
        for (var i = 0; i < values.Length; i++)
            values[i] = convert(items[i]);
        return bytes;
    }

    private static byte[] Widen(byte[] values)
    {
        var bytes = new byte[values.Length * sizeof(float)];
        TensorPrimitives.ConvertTruncating<byte, float>(
            values,
            MemoryMarshal.Cast<byte, float>(bytes.AsSpan())
        );
        return bytes;
    }

    private static T ToReal<T>(object? item, bool isOptional)
        where T : IFloatingPointIeee754<T>
    {
        var number = RawValue.ToNumber(item);
        if (isOptional && (item is null || number is double.NaN))
            return T.NaN;

        var value = T.CreateTruncating(number ?? double.NaN);
        return T.IsFinite(value) ? value : throw RawValue.Mismatch("a finite number", item);
    }

    private static T ToInteger<T>(object? item)
        where T : IBinaryInteger<T>, IMinMaxValue<T>
    {
        if (item is T exact)
            return exact;

        var number = RawValue.ToNumber(item) ?? double.NaN;
        var value = T.CreateSaturating(number);
        return double.CreateTruncating(value) == number
            ? value
            : throw RawValue.Mismatch(
                Invariant($"an integer from {T.MinValue} to {T.MaxValue}"),
                item
            );
    }

    private static bool ToBoolean(object? item) =>
        RawValue.ToNumber(item) switch
        {
            0 => false,
            1 => true,
            _ => throw RawValue.Mismatch("true or false", item),
        };
}
