using System.Numerics;
using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using static System.FormattableString;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>Converts numbers of another type to a tensor's bytes.</summary>
internal static class NumberTensor
{
    /// <exception cref="InvalidInputException">A value does not fit the tensor's datatype, or the values are not numbers.</exception>
    public static byte[] Convert<T>(ReadOnlySpan<T> values, TensorSignature tensor)
        where T : unmanaged =>
        default(T) switch
        {
            byte => From(MemoryMarshal.Cast<T, byte>(values), tensor),
            sbyte => From(MemoryMarshal.Cast<T, sbyte>(values), tensor),
            ushort => From(MemoryMarshal.Cast<T, ushort>(values), tensor),
            short => From(MemoryMarshal.Cast<T, short>(values), tensor),
            uint => From(MemoryMarshal.Cast<T, uint>(values), tensor),
            int => From(MemoryMarshal.Cast<T, int>(values), tensor),
            ulong => From(MemoryMarshal.Cast<T, ulong>(values), tensor),
            long => From(MemoryMarshal.Cast<T, long>(values), tensor),
            Half => From(MemoryMarshal.Cast<T, Half>(values), tensor),
            float => From(MemoryMarshal.Cast<T, float>(values), tensor),
            double => From(MemoryMarshal.Cast<T, double>(values), tensor),
            _ => throw new InvalidInputException(
                $"The tensor {ModelText.Of(tensor)} does not accept {typeof(T).Name}: expected numbers, booleans or strings."
            ),
        };

    private static byte[] From<T>(ReadOnlySpan<T> values, TensorSignature tensor)
        where T : unmanaged, INumber<T> =>
        tensor.Datatype switch
        {
            "UINT8" => To<T, byte>(values, tensor),
            "INT8" => To<T, sbyte>(values, tensor),
            "UINT16" => To<T, ushort>(values, tensor),
            "INT16" => To<T, short>(values, tensor),
            "UINT32" => To<T, uint>(values, tensor),
            "INT32" => To<T, int>(values, tensor),
            "UINT64" => To<T, ulong>(values, tensor),
            "INT64" => To<T, long>(values, tensor),
            "FP16" => To<T, Half>(values, tensor),
            "FP32" => To<T, float>(values, tensor),
            "FP64" => To<T, double>(values, tensor),
            _ => throw new InvalidInputException(
                $"The input {ModelText.Of(tensor)} does not accept numbers{(tensor.Datatype == "BF16" ? ", because .NET has no BF16 type. Pass the raw bytes in a tensor instead" : "")}."
            ),
        };

    private static byte[] To<T, TTo>(ReadOnlySpan<T> values, TensorSignature tensor)
        where T : unmanaged, INumber<T>
        where TTo : unmanaged, INumber<TTo>
    {
        if (typeof(T) == typeof(TTo))
            return MemoryMarshal.AsBytes(values).ToArray();
        // Floating-point targets may round; integer conversions must be exact.
        var rounds =
            typeof(TTo) == typeof(float)
            || typeof(TTo) == typeof(double)
            || typeof(TTo) == typeof(Half);
        var converted = new TTo[values.Length];
        for (var i = 0; i < values.Length; i++)
        {
            converted[i] = TTo.CreateSaturating(values[i]);
            var isLost = rounds
                ? T.IsFinite(values[i]) && !TTo.IsFinite(converted[i])
                : T.CreateSaturating(converted[i]) != values[i];
            if (isLost)
                throw new InvalidInputException(
                    Invariant(
                        $"The value {values[i]} (element {i}) is not a valid {tensor.Datatype} value for the input {ModelText.Of(tensor)}."
                    )
                );
        }
        return MemoryMarshal.AsBytes(converted.AsSpan()).ToArray();
    }
}
